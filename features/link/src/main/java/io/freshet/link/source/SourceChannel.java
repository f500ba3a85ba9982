// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous requests to the brokers of a link's source, and the leaders of its partitions. Thread-safe. Futures complete on the
 * channel's one thread, so their dependents must not block. Callers bound what they have outstanding.
 */
public final class SourceChannel implements AutoCloseable {
    private static final int METADATA_CONNECTION = -1;
    private static final long METADATA_MAX_AGE_NS = TimeUnit.SECONDS.toNanos(30);

    private final Link link;
    private final Clock clock;
    private final SourceConnections connections;
    private final List<Node> bootstrap = new ArrayList<>();

    // Guarded by this.
    private final Map<String, Lookup> topics = new HashMap<>();
    private final Map<String, CompletableFuture<Topic>> wanted = new HashMap<>();
    private List<Node> brokers = List.of();
    private int nextBroker;
    private boolean isRequestInFlight;

    /** @param topicId {@link Uuid#ZERO_UUID} if the source has no topic IDs */
    public record Leader(Node node, Optional<Integer> leaderEpoch, Uuid topicId) {}

    private record Topic(int partitionCount, Map<Integer, Leader> leaders) {}

    private record Lookup(long atNs, CompletableFuture<Topic> topic) {}

    private SourceChannel(Link link, String purpose, AdminClientConfig config, Clock clock) {
        this.link = link;
        this.clock = clock;
        for (String address : config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)) {
            String host = Utils.getHost(address);
            Integer port = Utils.getPort(address);
            if (host == null || port == null) {
                throw new FreshetException(ErrorKind.INVALID, "The source address " + address + " is not HOST:PORT");
            }
            bootstrap.add(new Node(-1, host, port));
        }
        connections = new SourceConnections("freshet-link-" + purpose + "-" + link.name(), config, clock);
    }

    /**
     * Starts the thread. It may block to read key stores or to log in, and throws if the settings are not usable.
     *
     * @param purpose one word for the name of the thread
     */
    public static SourceChannel open(Sources sources, Link link, String purpose, Clock clock) {
        return new SourceChannel(link, purpose, new AdminClientConfig(sources.clientSettings(link)), clock);
    }

    /** False if the link's address or settings have changed, so that the channel must be replaced. */
    public boolean isFor(Link current) {
        return link.bootstrap().equals(current.bootstrap())
                && link.sealedSettings().equals(current.sealedSettings())
                && link.sourceClusterId().equals(current.sourceClusterId());
    }

    /**
     * Sends a request once. Those with the same node and {@code connection} are sent in order over one socket, five at a time; after
     * a socket is lost, the later ones use a new one. A request whose future is cancelled in time is not sent.
     *
     * <p>Fails with INDETERMINATE if it was sent and no response came within 30 s. With any other kind it was not sent: UNAVAILABLE (no
     * connection), DENIED (authentication) or INVALID (version).
     *
     * @param connection from 0; use few different numbers
     */
    public CompletableFuture<ClientResponse> send(Node node, int connection, AbstractRequest.Builder<?> request) {
        return connections.send(node, connection, request);
    }

    /**
     * Complete on return if the leader is cached. Failures are not cached, so pause before a retry: MISSING (no such topic or
     * partition), DENIED, INVALID (another cluster responds at the address), UNAVAILABLE or INDETERMINATE. Never creates a topic.
     */
    public CompletableFuture<Leader> leader(TopicPartition partition) {
        CompletableFuture<Topic> topic = lookUp(partition.topic());
        requestWanted();
        return topic.thenApply(found -> {
            Leader leader = found.leaders.get(partition.partition());
            if (leader != null) {
                return leader;
            }
            invalidate(partition.topic());
            throw partition.partition() < found.partitionCount
                    ? new FreshetException(
                            ErrorKind.UNAVAILABLE, partition + " has no leader at the source; check its brokers")
                    : new FreshetException(ErrorKind.MISSING, partition + " does not exist at the source");
        });
    }

    /** A broker that the latest metadata listed. */
    public synchronized Optional<Node> broker(int id) {
        return brokers.stream().filter(broker -> broker.id() == id).findFirst();
    }

    /** Forgets the topic's leaders. Call it after an error that a change of leaders can cause, or a lost connection. */
    public synchronized void invalidate(String topic) {
        topics.computeIfPresent(topic, (name, lookup) -> lookup.topic.isDone() ? null : lookup);
    }

    private synchronized CompletableFuture<Topic> lookUp(String topic) {
        Lookup lookup = topics.get(topic);
        long nowNs = clock.nanoTime();
        if (lookup == null
                || lookup.topic.isCompletedExceptionally()
                || (lookup.topic.isDone() && nowNs - lookup.atNs > METADATA_MAX_AGE_NS)) {
            lookup = new Lookup(nowNs, new CompletableFuture<>());
            topics.put(topic, lookup);
            wanted.put(topic, lookup.topic);
        }
        return lookup.topic;
    }

    /** One request is in flight at a time, for all topics that were wanted meanwhile. */
    private void requestWanted() {
        Map<String, CompletableFuture<Topic>> requested;
        List<Node> candidates;
        synchronized (this) {
            if (isRequestInFlight || wanted.isEmpty()) {
                return;
            }
            isRequestInFlight = true;
            requested = Map.copyOf(wanted);
            wanted.clear();
            candidates = new ArrayList<>(bootstrap);
            candidates.addAll(brokers);
        }
        query(List.copyOf(requested.keySet()), candidates, candidates.size()).whenComplete((response, error) -> {
            synchronized (this) {
                isRequestInFlight = false;
                brokers = error == null ? List.copyOf(response.brokers()) : brokers;
            }
            if (error == null) {
                response.topicMetadata().forEach(topic -> complete(requested.get(topic.topic()), topic, response));
            }
            FreshetException failure = error != null
                    ? FreshetException.of(error)
                    : new FreshetException(ErrorKind.UNAVAILABLE, "The source did not describe the topic; retry");
            requested.values().forEach(topic -> topic.completeExceptionally(failure));
            requestWanted();
        });
    }

    private CompletableFuture<MetadataResponse> query(List<String> names, List<Node> candidates, int attempts) {
        return send(pick(candidates, 0), METADATA_CONNECTION, new MetadataRequest.Builder(names, false))
                .thenApply(response -> requireSource((MetadataResponse) response.responseBody()))
                .exceptionallyCompose(error -> {
                    pick(candidates, 1);
                    return attempts > 1
                            ? query(names, candidates, attempts - 1)
                            : CompletableFuture.failedFuture(error);
                });
    }

    private synchronized Node pick(List<Node> candidates, int step) {
        nextBroker = (nextBroker + step) % candidates.size();
        return candidates.get(nextBroker);
    }

    private MetadataResponse requireSource(MetadataResponse response) {
        String clusterId = response.clusterId();
        if (clusterId != null
                && !link.sourceClusterId().isEmpty()
                && !link.sourceClusterId().equals(clusterId)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The cluster at " + link.bootstrap() + " has the ID " + clusterId + ", but link " + link.name()
                            + " was created for " + link.sourceClusterId()
                            + "; restore the address or create a new link");
        }
        return response;
    }

    private static void complete(
            @Nullable CompletableFuture<Topic> result,
            MetadataResponse.TopicMetadata topic,
            MetadataResponse response) {
        if (result == null) {
            return;
        }
        if (topic.error() != Errors.NONE) {
            result.completeExceptionally(failure(topic.topic(), topic.error()));
            return;
        }
        Map<Integer, Node> nodes = response.brokersById();
        Map<Integer, Leader> leaders = new HashMap<>();
        for (MetadataResponse.PartitionMetadata partition : topic.partitionMetadata()) {
            // Before Kafka 2.4, the epochs in metadata can be stale during a reassignment.
            Optional<Integer> epoch = response.hasReliableLeaderEpochs() ? partition.leaderEpoch : Optional.empty();
            partition
                    .leaderId
                    .map(nodes::get)
                    .ifPresent(node -> leaders.put(partition.partition(), new Leader(node, epoch, topic.topicId())));
        }
        result.complete(new Topic(topic.partitionMetadata().size(), leaders));
    }

    private static FreshetException failure(String topic, Errors error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION ->
                new FreshetException(ErrorKind.MISSING, "Topic " + topic + " does not exist at the source");
            case TOPIC_AUTHORIZATION_FAILED ->
                new FreshetException(
                        ErrorKind.DENIED,
                        "The link's user may not describe topic " + topic + " at the source; add an ACL there");
            default ->
                new FreshetException(
                        ErrorKind.UNAVAILABLE, "The source returned " + error + " for topic " + topic + "; retry");
        };
    }

    /** Fails what is outstanding. Does not wait for the thread. */
    @Override
    public void close() {
        connections.close();
    }
}
