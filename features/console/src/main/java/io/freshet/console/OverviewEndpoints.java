// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.freshet.broker.health.Problem;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.peers.Peers.Responses;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.health.ClusterHealth;
import io.freshet.console.health.QuorumStatus;
import io.freshet.console.health.QuorumStatus.Quorum;
import io.freshet.console.health.StoreOutage;
import io.freshet.metadata.MemberState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** {@code /api/cluster}, {@code /api/storage/brokers} and {@code /api/events}: whether all is well, and what to do if it is not. */
record OverviewEndpoints(
        ClusterView view, QuorumStatus quorum, ClusterHealth health, About about, BooleanSupplier isZoneRouting) {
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
    record Broker(
            int id,
            @Nullable String rack,
            String address,
            String state,
            int led,
            long upMs,
            boolean isAsked,
            boolean isDrained) {}

    /**
     * {@code /api/status}.
     *
     * @param summary the same problems, with the symptoms of one cause combined; null if there is nothing to combine
     * @param lateGroups they do not affect {@code isHealthy}, because a slow or stopped consumer is not a fault of the cluster
     */
    record Status(
            boolean isHealthy,
            List<Problem> problems,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<Problem> summary,

            List<GroupEndpoints.Row> lateGroups) {}

    /** One broker with its traffic; {@code hour} and {@code store} are null if it does not report them. */
    record BrokerPage(Broker summary, TrafficHistory.@Nullable Traffic hour, NodeReports.@Nullable Store store) {}

    /** How all brokers use storage. */
    record Storage(Map<Integer, NodeReports.Store> brokers, long bytes, long walBytes, Map<Integer, String> silent) {}

    /** Totals cover the whole cluster, regardless of the user. */
    CompletableFuture<Cluster> cluster(Map<String, String> parameters, HttpPermissions permissions) {
        CompletableFuture<Responses<Status>> checked = view.as(
                parameters,
                status(permissions, CompletableFuture.completedFuture(List.of()))
                        .thenApply(known -> new Responses<>(Map.of(about.nodeId, known), Map.of())));
        CompletableFuture<Responses<Quorum>> voters =
                quorum.quorum().thenApply(known -> new Responses<>(Map.of(about.nodeId, known), Map.of()));
        return view.as(parameters, view.status())
                .thenCombine(view.as(parameters, view.topics()), BrokerResponses::new)
                .thenCompose(requested -> view.as(parameters, voters)
                        .thenCombine(
                                checked,
                                (known, status) -> cluster(
                                        requested, known, status.byBroker().get(about.nodeId))));
    }

    CompletableFuture<Status> status(HttpPermissions permissions) {
        return status(permissions, new GroupEndpoints(view).late(permissions));
    }

    private CompletableFuture<Status> status(
            HttpPermissions permissions, CompletableFuture<List<GroupEndpoints.Row>> lateGroups) {
        return health.problems()
                .thenCombineAsync(
                        lateGroups,
                        (all, late) -> {
                            List<Problem> shown = all.stream()
                                    .map(problem -> problem.shownTo(permissions::seesTopic))
                                    .distinct()
                                    .toList();
                            List<Problem> summary = StoreOutage.summarize(shown);
                            return new Status(all.isEmpty(), shown, summary.equals(shown) ? null : summary, late);
                        },
                        permissions.executor());
    }

    CompletableFuture<BrokerPage> broker(String id) {
        MetadataImage image = view.image();
        BrokerRegistration broker = id.matches("\\d{1,9}") ? image.cluster().broker(Integer.parseInt(id)) : null;
        if (broker == null) {
            throw new FreshetException(ErrorKind.MISSING, "Broker " + id + " is not registered; see /api/cluster");
        }
        return view.status().thenApply(status -> {
            NodeReports.Status reported = status.byBroker().get(broker.id());
            return new BrokerPage(
                    broker(broker, ClusterHealth.led(image).getOrDefault(broker.id(), 0), status),
                    reported == null ? null : reported.hour(),
                    reported == null ? null : reported.store());
        });
    }

    private record BrokerResponses(Responses<NodeReports.Status> status, Responses<NodeReports.Topics> topics) {}

    private Cluster cluster(BrokerResponses requested, Responses<Quorum> voters, @Nullable Status checked) {
        Responses<NodeReports.Status> status = requested.status;
        Quorum known = voters.byBroker().getOrDefault(about.nodeId, Quorum.UNKNOWN);
        MetadataImage image = view.image();
        Map<Integer, Integer> led = ClusterHealth.led(image);
        int partitions = 0;
        int userTopics = 0;
        for (TopicImage topic : image.topics().topicsById().values()) {
            partitions += topic.partitions().size();
            userTopics += Topic.isInternal(topic.name()) ? 0 : 1;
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
                checked == null ? List.of() : checked.problems,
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
                status.isNone() || requested.topics.isNone() || voters.isNone() || checked == null);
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
                broker.id() == about.nodeId,
                MemberState.isDrainedByConfig(view.image(), broker.id()));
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
    NodeReports.Events events(HttpPermissions permissions) {
        return new NodeReports.Events(health.events().all().stream()
                .filter(event ->
                        event.topic() == null || event.topic().isEmpty() || permissions.seesTopic(event.topic()))
                .toList());
    }
}
