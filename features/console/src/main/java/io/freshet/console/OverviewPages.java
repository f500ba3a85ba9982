// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.http.Viewer;
import io.freshet.broker.peers.Peers.Answers;
import io.freshet.broker.peers.Question;
import io.freshet.console.QuorumFacts.Quorum;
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
record OverviewPages(
        ClusterView view,
        QuorumFacts quorum,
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
            History.Traffic hour,
            History.Traffic day,
            boolean isZoneRouting,
            boolean isPartial) {}

    /**
     * One registered broker.
     *
     * @param state {@code serving}, {@code stopping}, {@code silent} or {@code down}
     * @param upMs −1 if it did not say
     */
    record Broker(int id, @Nullable String rack, String address, String state, int led, long upMs, boolean isAsked) {}

    /**
     * What is wrong and what to do.
     *
     * @param level {@code bad} if clients suffer, else {@code note}
     */
    record Problem(String level, String what, String advice) {}

    /** How all brokers use storage. */
    record Storage(Map<Integer, NodeFacts.Store> brokers, long bytes, long walBytes, Map<Integer, String> silent) {}

    /** Sums are those of the whole cluster, whoever asks. */
    CompletableFuture<Cluster> cluster(Map<String, String> parameters) {
        CompletableFuture<Answers<Quorum>> voters =
                quorum.quorum().thenApply(known -> new Answers<>(Map.of(about.nodeId, known), Map.of()));
        return view.as(parameters, view.status())
                .thenCombine(view.as(parameters, view.topics()), Asked::new)
                .thenCombine(view.as(parameters, voters), (asked, known) -> cluster(asked, known));
    }

    private record Asked(Answers<NodeFacts.Status> status, Answers<NodeFacts.Topics> topics) {}

    private Cluster cluster(Asked asked, Answers<Quorum> voters) {
        Answers<NodeFacts.Status> status = asked.status;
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
        Collection<NodeFacts.Topic> sums = TopicPages.sums(asked.topics).values();
        boolean isUnknown = asked.topics.isNone();
        return new Cluster(
                about,
                known,
                brokers,
                problems(brokers, status, known, !voters.isNone()),
                userTopics,
                partitions,
                isUnknown ? -1 : sums.stream().mapToLong(NodeFacts.Topic::bytes).sum(),
                isUnknown
                        ? -1
                        : sums.stream()
                                .mapToDouble(NodeFacts.Topic::bytesInPerSecond)
                                .sum(),
                isUnknown
                        ? -1
                        : sums.stream()
                                .mapToDouble(NodeFacts.Topic::bytesOutPerSecond)
                                .sum(),
                History.Traffic.sum(status.byBroker().values().stream()
                        .map(NodeFacts.Status::hour)
                        .toList()),
                History.Traffic.sum(status.byBroker().values().stream()
                        .map(NodeFacts.Status::day)
                        .toList()),
                isZoneRouting.getAsBoolean(),
                status.isNone() || asked.topics.isNone() || voters.isNone());
    }

    private Broker broker(BrokerRegistration broker, int led, Answers<NodeFacts.Status> status) {
        NodeFacts.Status said = status.byBroker().get(broker.id());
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
                said == null ? -1 : said.upMs(),
                broker.id() == about.nodeId);
    }

    private List<Problem> problems(
            List<Broker> brokers, Answers<NodeFacts.Status> status, Quorum quorum, boolean isQuorumKnown) {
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
                .forEach((id, said) -> said.complaints()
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
            Map<Integer, NodeFacts.Store> stores = new HashMap<>();
            status.byBroker().forEach((id, said) -> stores.put(id, said.store()));
            var sums = TopicPages.sums(topics).values();
            return new Storage(
                    stores,
                    sums.stream().mapToLong(NodeFacts.Topic::bytes).sum(),
                    sums.stream().mapToLong(NodeFacts.Topic::walBytes).sum(),
                    status.silent());
        });
    }

    /** Newest first, without topics that the viewer may not see. */
    CompletableFuture<NodeFacts.Events> events(Viewer viewer) {
        return view.peers()
                .askAll(Question.about(NodeAnswers.EVENTS), NodeFacts.Events.class)
                .thenApply(answers -> {
                    List<NodeFacts.Event> all = new ArrayList<>(past.ofCluster());
                    answers.byBroker().values().forEach(answer -> all.addAll(answer.events()));
                    all.removeIf(event -> event.topic() != null && !viewer.seesTopic(event.topic()));
                    all.sort(Comparator.comparing(NodeFacts.Event::atMs).reversed());
                    return new NodeFacts.Events(all.subList(0, Math.min(NodeEvents.KEPT, all.size())));
                });
    }
}
