// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers.Responses;
import io.freshet.console.QuorumStatus.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** {@code /api/cluster}, {@code /api/storage/brokers} and {@code /api/events}: whether all is well, and what to do if it is not. */
record OverviewEndpoints(
        ClusterView view,
        QuorumStatus quorum,
        NodeEvents past,
        About about,
        BooleanSupplier isZoneRouting,
        Supplier<Optional<String>> failoverWarning) {
    /**
     * What does not change while this node runs.
     *
     * @param bootstrap where Kafka clients find it
     * @param isSecured whether there is an authorizer
     * @param isCatalogOpen whether the Iceberg catalog accepts changes where the listener does not authenticate
     * @param isRegistryOpen the same for the schema registry
     */
    record About(
            String clusterId,
            int nodeId,
            String bootstrap,
            boolean isSecured,
            boolean isCatalogOpen,
            boolean isRegistryOpen) {}

    /**
     * The cluster.
     *
     * @param problems the worst first; empty if all is well
     * @param hour bytes per second that clients wrote and read
     * @param isZoneRouting whether this broker serves clients in their own zone
     * @param isPartial whether brokers or the quorum are still being asked: sums that only they know are −1, and problems may be missing
     */
    record Cluster(
            About about,
            Quorum quorum,
            List<Broker> brokers,
            List<Problem> problems,
            int topics,
            int partitions,
            long bytes,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            TrafficHistory.Traffic hour,
            TrafficHistory.Traffic day,
            boolean isZoneRouting,
            boolean isPartial) {}

    /**
     * One registered broker.
     *
     * @param state {@code serving}, {@code stopping}, {@code silent} or {@code down}
     * @param upMs −1 if the broker did not report it
     */
    record Broker(int id, @Nullable String rack, String address, String state, int led, long upMs, boolean isAsked) {}

    /**
     * What is wrong and what to do.
     *
     * @param level {@code bad} if clients suffer, else {@code note}
     */
    record Problem(String level, String what, String advice) {}

    /** How all brokers use storage. */
    record Storage(Map<Integer, NodeReports.Store> brokers, long bytes, long walBytes, Map<Integer, String> silent) {}

    /** Totals cover the whole cluster, regardless of the user. */
    CompletableFuture<Cluster> cluster(Map<String, String> parameters) {
        CompletableFuture<Responses<Quorum>> voters =
                quorum.quorum().thenApply(known -> new Responses<>(Map.of(about.nodeId, known), Map.of()));
        return view.as(parameters, view.status())
                .thenCombine(view.as(parameters, view.topics()), BrokerResponses::new)
                .thenCombine(view.as(parameters, voters), (requested, known) -> cluster(requested, known));
    }

    private record BrokerResponses(Responses<NodeReports.Status> status, Responses<NodeReports.Topics> topics) {}

    private Cluster cluster(BrokerResponses requested, Responses<Quorum> voters) {
        Responses<NodeReports.Status> status = requested.status;
        Quorum known = voters.byBroker().getOrDefault(about.nodeId, Quorum.UNKNOWN);
        MetadataImage image = view.image();
        Map<Integer, Integer> led = new HashMap<>();
        int partitions = 0;
        int userTopics = 0;
        for (TopicImage topic : image.topics().topicsById().values()) {
            partitions += topic.partitions().size();
            userTopics += Topic.isInternal(topic.name()) ? 0 : 1;
            topic.partitions().values().forEach(partition -> led.merge(partition.leader, 1, Integer::sum));
        }
        List<Broker> brokers = image.cluster().brokers().values().stream()
                .sorted(Comparator.comparing(BrokerRegistration::id))
                .map(broker -> broker(broker, led.getOrDefault(broker.id(), 0), status))
                .toList();
        Collection<NodeReports.Topic> sums =
                TopicEndpoints.sums(requested.topics).values();
        boolean isUnknown = requested.topics.isNone();
        return new Cluster(
                about,
                known,
                brokers,
                problems(brokers, status, known, !voters.isNone()),
                userTopics,
                partitions,
                isUnknown
                        ? -1
                        : sums.stream().mapToLong(NodeReports.Topic::bytes).sum(),
                isUnknown
                        ? -1
                        : sums.stream()
                                .mapToDouble(NodeReports.Topic::bytesInPerSecond)
                                .sum(),
                isUnknown
                        ? -1
                        : sums.stream()
                                .mapToDouble(NodeReports.Topic::bytesOutPerSecond)
                                .sum(),
                TrafficHistory.Traffic.sum(status.byBroker().values().stream()
                        .map(NodeReports.Status::hour)
                        .toList()),
                TrafficHistory.Traffic.sum(status.byBroker().values().stream()
                        .map(NodeReports.Status::day)
                        .toList()),
                isZoneRouting.getAsBoolean(),
                status.isNone() || requested.topics.isNone() || voters.isNone());
    }

    private Broker broker(BrokerRegistration broker, int led, Responses<NodeReports.Status> status) {
        NodeReports.Status reported = status.byBroker().get(broker.id());
        boolean isSilent = status.silent().containsKey(broker.id());
        String state =
                broker.fenced() ? "down" : isSilent ? "silent" : broker.inControlledShutdown() ? "stopping" : "serving";
        String address = broker.listeners().values().stream()
                .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                .findFirst()
                .orElse("");
        return new Broker(
                broker.id(),
                broker.rack().orElse(null),
                address,
                state,
                led,
                reported == null ? -1 : reported.upMs(),
                broker.id() == about.nodeId);
    }

    private List<Problem> problems(
            List<Broker> brokers, Responses<NodeReports.Status> status, Quorum quorum, boolean isQuorumKnown) {
        List<Problem> problems = new ArrayList<>();
        if (isQuorumKnown && quorum.leaderId() < 0) {
            problems.add(new Problem(
                    "bad",
                    "The metadata quorum has no reachable leader",
                    "Restart the voters. Without a leader, brokers reject reads and writes when their leases expire"));
        }
        for (Broker broker : brokers) {
            if (broker.state.equals("down") && broker.led > 0) {
                problems.add(new Problem(
                        "bad",
                        "Broker " + broker.id + " is down, and " + broker.led
                                + " partitions are offline until it returns",
                        "Restart the broker with its WAL volume. The most recent records of these "
                                + "partitions are stored only in its WAL"));
            } else if (broker.state.equals("down")) {
                problems.add(new Problem(
                        "note",
                        "Broker " + broker.id + " is down; its partitions failed over to other brokers",
                        "Restart the broker, or unregister it with bin/kafka-cluster.sh unregister "
                                + "--bootstrap-server HOST:PORT --id "
                                + broker.id));
            }
        }
        status.silent()
                .forEach((id, why) -> problems.add(new Problem(
                        "note", "Broker " + id + " did not report its status: " + why, "Check the broker's log")));
        status.byBroker()
                .forEach((id, reported) -> reported.complaints()
                        .forEach(complaint -> problems.add(new Problem(
                                "bad",
                                "Broker " + id + ": " + complaint,
                                "Check the broker's log and see docs/operations/failures.md"))));
        quorum.late()
                .forEach(voter -> problems.add(new Problem(
                        "note",
                        "Voter " + voter + " of the metadata quorum has been unreachable for several seconds",
                        "Restart node " + voter + ". The quorum requires a majority of its voters")));
        failoverWarning.get().ifPresent(text -> problems.add(new Problem("note", text, BrokerStatus.FAILOVER_ADVICE)));
        problems.sort(Comparator.comparing(Problem::level));
        return problems;
    }

    CompletableFuture<Storage> storage() {
        return view.status().thenCombine(view.topics(), (status, topics) -> {
            Map<Integer, NodeReports.Store> stores = new HashMap<>();
            status.byBroker().forEach((id, reported) -> stores.put(id, reported.store()));
            var sums = TopicEndpoints.sums(topics).values();
            return new Storage(
                    stores,
                    sums.stream().mapToLong(NodeReports.Topic::bytes).sum(),
                    sums.stream().mapToLong(NodeReports.Topic::walBytes).sum(),
                    status.silent());
        });
    }

    /** Newest first, without topics that the viewer may not see. */
    CompletableFuture<NodeReports.Events> events(HttpPermissions permissions) {
        return view.peers()
                .queryAll(PeerRequest.about(NodeRequestHandler.EVENTS), NodeReports.Events.class)
                .thenApply(responses -> {
                    List<NodeReports.Event> all = new ArrayList<>(past.ofCluster());
                    responses.byBroker().values().forEach(response -> all.addAll(response.events()));
                    all.removeIf(event -> event.topic() != null && !permissions.seesTopic(event.topic()));
                    all.sort(Comparator.comparing(NodeReports.Event::atMs).reversed());
                    return new NodeReports.Events(all.subList(0, Math.min(NodeEvents.KEPT, all.size())));
                });
    }
}
