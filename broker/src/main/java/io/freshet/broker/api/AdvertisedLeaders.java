// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;

/**
 * The leaders and brokers that clients see. Kafka fences a broker and replaces it in one step, but here a takeover or a restart comes in
 * between. During that time, the broker is still advertised, like a failed Kafka broker whose session has not expired. Thread-safe.
 */
public final class AdvertisedLeaders implements MetadataNode.ImageListener {
    /** After this time, the partitions of a fenced broker are reported as offline. */
    static final long MAX_FAILOVER_MS = 15_000;

    private final int nodeId;
    private final FailoverRule rule;
    private final IntPredicate isLost;
    private final Scheduler scheduler;
    private final RequestWaits waits;

    /** The timers of the recently fenced brokers, by ID. Guarded by this object, like the image. */
    private final Map<Integer, Scheduler.Cancellable> recentlyFenced = new HashMap<>();

    private MetadataImage image = MetadataImage.EMPTY;
    private volatile View view;

    /** Selects the topics whose partitions do not depend on the return of a broker. */
    public interface FailoverRule {
        Predicate<TopicImage> of(MetadataImage image, int brokerId);
    }

    /** A fenced broker, and the topics of its partitions that will soon have a leader again. */
    public record FailedLeader(BrokerRegistration broker, Set<String> topics) {}

    /** The state at one moment. The cache never changes, so all parts of a response agree. */
    public record View(KRaftMetadataCache cache, Map<Integer, FailedLeader> failed) {
        public List<Node> brokers(ListenerName listener) {
            List<Node> brokers = new ArrayList<>(cache.getAliveBrokerNodes(listener));
            failed.values()
                    .forEach(leader -> leader.broker.node(listener.value()).ifPresent(brokers::add));
            return brokers;
        }

        public boolean isFailingOver(String topic, int leaderId) {
            FailedLeader leader = failed.get(leaderId);
            return leader != null && leader.topics.contains(topic);
        }

        public boolean isOffline(String topic, int leaderId) {
            return !cache.hasAliveBroker(leaderId) && !isFailingOver(topic, leaderId);
        }

        /**
         * The stored ISR lists all replicas, because they hold no data. Clients see the running ones, and always the advertised leader.
         *
         * @param leaderId the recorded leader; while it is offline, no replica can serve the partition
         */
        public List<Integer> inSync(String topic, int leaderId, List<Integer> stored) {
            return isOffline(topic, leaderId)
                    ? List.of()
                    : stored.stream()
                            .filter(id ->
                                    id == leaderId || (cache.hasAliveBroker(id) && !cache.isBrokerShuttingDown(id)))
                            .toList();
        }

        /** The recorded leader, which may be fenced; -1 for an unknown partition. */
        public int leaderId(String topic, int partition) {
            return cache.getLeaderAndIsr(topic, partition)
                    .map(known -> known.leader())
                    .orElse(-1);
        }

        public Optional<Node> leader(String topic, int partition, ListenerName listener) {
            int id = leaderId(topic, partition);
            return isOffline(topic, id)
                    ? Optional.empty()
                    : cache.currentImage().cluster().broker(id).node(listener.value());
        }
    }

    /** @param isLost whether a node, such as the active controller, has failed but may not be fenced in this image yet */
    public AdvertisedLeaders(
            int nodeId, FailoverRule rule, IntPredicate isLost, Scheduler scheduler, RequestWaits waits) {
        this.nodeId = nodeId;
        this.rule = rule;
        this.isLost = isLost;
        this.scheduler = scheduler;
        this.waits = waits;
        this.view = new View(cacheOf(nodeId, MetadataImage.EMPTY), Map.of());
    }

    public View view() {
        return view;
    }

    /**
     * The broker that receives admin requests; -1 if there is none. It is random, as in Kafka. A stopped broker stays listed for a few
     * seconds, and librdkafka would wait for it until its timeout.
     */
    public int controllerId(View now) {
        KRaftMetadataCache cache = now.cache;
        int randomId = cache.getRandomAliveBrokerId().orElse(-1);
        return Stream.concat(Stream.of(randomId, nodeId), cache.currentImage().cluster().brokers().keySet().stream())
                .filter(id -> cache.hasAliveBroker(id) && !cache.isBrokerShuttingDown(id) && !isFailing(id))
                .findFirst()
                .orElse(randomId);
    }

    /** Whether the broker fails over, or will as soon as a new controller can fence it. */
    public boolean isFailing(int brokerId) {
        View now = view;
        return now.failed.containsKey(brokerId) || (isLost.test(brokerId) && now.cache.hasAliveBroker(brokerId));
    }

    /** The failing brokers that lead a partition of the topics, which are computed only if a broker is failing. */
    public List<Integer> failingLeaders(Supplier<Set<String>> topics) {
        View now = view;
        List<Integer> lostIds = now.cache.currentImage().cluster().brokers().keySet().stream()
                .filter(id -> isLost.test(id) && now.cache.hasAliveBroker(id))
                .toList();
        if (now.failed.isEmpty() && lostIds.isEmpty()) {
            return List.of();
        }
        Set<String> names = topics.get();
        List<Integer> ids = new ArrayList<>(now.failed.keySet());
        ids.removeIf(id -> names.stream().noneMatch(name -> now.isFailingOver(name, id)));
        for (int lostId : lostIds) {
            if (names.stream()
                    .map(now.cache.currentImage().topics()::getTopic)
                    .anyMatch(topic -> topic != null && leads(lostId, topic))) {
                ids.add(lostId);
            }
        }
        return ids;
    }

    private static boolean leads(int brokerId, TopicImage topic) {
        return topic.partitions().values().stream().anyMatch(partition -> partition.leader == brokerId);
    }

    /**
     * Runs {@code respond} when the given brokers no longer fail over, or after a short wait. A wait also delays the connection's other
     * requests, so clients that limit their retries by time, and not by number, get their response immediately.
     */
    public void afterFailover(KafkaRequest request, List<Integer> brokerIds, Runnable respond) {
        awaitFailover(request, retriesUntilTimeout(request) ? List.of() : brokerIds, respond);
    }

    /** Like {@link #afterFailover}, for requests that no client retries. */
    public void awaitFailover(KafkaRequest request, List<Integer> brokerIds, Runnable respond) {
        waits.postpone(request, () -> brokerIds.stream().anyMatch(this::isFailing), respond);
    }

    private static boolean retriesUntilTimeout(KafkaRequest request) {
        String software = request.context().clientInformation.softwareName();
        return Stream.of("apache-kafka-java", "rdkafka", "confluent-kafka").anyMatch(software::contains);
    }

    @Override
    public synchronized void onChange(MetadataDelta delta, MetadataImage changed) {
        if (delta.clusterDelta() != null) {
            changed.cluster().brokers().values().forEach(this::noteFencing);
        }
        image = changed;
        boolean isSame = delta.clusterDelta() == null && delta.topicsDelta() == null && delta.configsDelta() == null;
        view = new View(cacheOf(nodeId, changed), isSame ? view.failed : failedLeaders());
        waits.wake();
    }

    private void noteFencing(BrokerRegistration broker) {
        BrokerRegistration before = image.cluster().broker(broker.id());
        if (broker.fenced() && (before == null || !before.fenced() || before.epoch() != broker.epoch())) {
            Scheduler.Cancellable earlier =
                    recentlyFenced.put(broker.id(), scheduler.schedule(MAX_FAILOVER_MS, () -> expire(broker.id())));
            if (earlier != null) {
                earlier.cancel();
            }
        }
    }

    private synchronized void expire(int brokerId) {
        recentlyFenced.remove(brokerId);
        Map<Integer, FailedLeader> failed = new HashMap<>(view.failed);
        failed.remove(brokerId);
        view = new View(view.cache, failed);
        waits.wake();
    }

    private Map<Integer, FailedLeader> failedLeaders() {
        Map<Integer, FailedLeader> failed = new HashMap<>();
        for (int id : recentlyFenced.keySet()) {
            BrokerRegistration broker = image.cluster().broker(id);
            if (broker == null || !broker.fenced()) {
                continue;
            }
            Predicate<TopicImage> failsOver = rule.of(image, id);
            Set<String> topics = new HashSet<>();
            for (TopicImage topic : image.topics().topicsById().values()) {
                if (leads(id, topic) && failsOver.test(topic)) {
                    topics.add(topic.name());
                }
            }
            if (!topics.isEmpty()) {
                failed.put(id, new FailedLeader(broker, topics));
            }
        }
        return failed;
    }

    private static KRaftMetadataCache cacheOf(int nodeId, MetadataImage image) {
        KRaftMetadataCache cache = new KRaftMetadataCache(nodeId, () -> KRaftVersion.LATEST_PRODUCTION);
        cache.setImage(image);
        return cache;
    }
}
