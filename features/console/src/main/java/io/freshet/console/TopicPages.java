// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.config.Secrets;
import io.freshet.broker.http.Viewer;
import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.peers.Peers.Answers;
import io.freshet.broker.peers.Question;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;

/** {@code /api/topics}: the list, and one topic with where its bytes are. */
record TopicPages(ClusterView view, GroupPages groups, KnownRows<TopicPages.Row> latest) {
    /** Orders that need what brokers say of their partitions, or of groups. */
    private static final Set<String> SIZE_ORDERS = Set.of("bytes", "in", "out", "records");

    private static final Set<String> GROUP_ORDERS = Set.of("groups", "behind");
    private static final long UNKNOWN = -1;

    private static final Map<String, Comparator<Row>> ORDERS = Map.of(
            "name", Comparator.comparing(Row::name),
            "partitions", Comparator.comparing(Row::partitions),
            "bytes", Comparator.comparing(Row::bytes),
            "in", Comparator.comparing(Row::bytesInPerSecond),
            "out", Comparator.comparing(Row::bytesOutPerSecond),
            "records", Comparator.comparing(Row::recordsInPerSecond),
            "groups", Comparator.comparing(Row::groups),
            "behind", Comparator.comparing(Row::behindMs));

    /**
     * One topic. What is still being found out is −1.
     *
     * @param offline partitions whose leader does not serve
     * @param walBytes those of {@code bytes} that no object holds yet
     * @param groups that read it
     * @param behindMs how late the latest of them is; −1 if not known, or nobody reads it
     */
    record Row(
            String name,
            boolean isInternal,
            int partitions,
            int offline,
            long bytes,
            long walBytes,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            double recordsInPerSecond,
            int groups,
            long behindMs) {}

    /**
     * One topic.
     *
     * @param configs that were set for it, as far as the viewer may know; all others are the broker's defaults
     * @param missing partitions whose leader said nothing
     * @param isPartial whether the groups that read it are still being asked for
     */
    record Page(
            String name,
            String id,
            List<NodeFacts.Partition> partitions,
            Set<Integer> missing,
            Map<String, String> configs,
            List<GroupPages.Row> groups,
            History.Traffic hour,
            boolean isPartial) {}

    /** The groups that read one topic. */
    private static final class Readers {
        private final Set<String> groups = new HashSet<>();
        private long behindMs = GroupLag.UNKNOWN;
    }

    CompletableFuture<Listing<Row>> list(Map<String, String> parameters, Viewer viewer) {
        boolean withInternal = Boolean.parseBoolean(parameters.getOrDefault("internal", "false"));
        String order = parameters.getOrDefault("sort", "").replace("-", "");
        CompletableFuture<Answers<NodeFacts.Topics>> sizes = view.topics();
        CompletableFuture<Answers<NodeFacts.Groups>> lags = view.groups();
        CompletableFuture<Answers<NodeFacts.Groups>> readers = GROUP_ORDERS.contains(order) ? lags : view.soon(lags);
        return (SIZE_ORDERS.contains(order) ? sizes : view.as(parameters, sizes))
                .thenCombine(readers, (topics, answers) -> {
                    MetadataImage image = view.image();
                    List<Row> rows = latest.get(
                            List.of(viewer.who(), withInternal),
                            List.of(topics, answers, image.topics(), image.cluster(), image.acls()),
                            () -> rows(image, topics, answers, withInternal, viewer));
                    return Listing.of(rows, Row::name, ORDERS, "name", parameters, topics.silent())
                            .partial(topics.isNone() || answers.isNone());
                });
    }

    private static List<Row> rows(
            MetadataImage image,
            Answers<NodeFacts.Topics> topics,
            Answers<NodeFacts.Groups> answers,
            boolean withInternal,
            Viewer viewer) {
        Map<String, Readers> readers = readers(answers, viewer);
        Map<String, NodeFacts.Topic> sums = sums(topics);
        long otherwise = topics.isNone() ? UNKNOWN : 0;
        List<Row> rows = new ArrayList<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            if ((withInternal || !Topic.isInternal(topic.name())) && viewer.seesTopic(topic.name())) {
                Readers readersOf = readers.getOrDefault(topic.name(), new Readers());
                rows.add(row(
                        image,
                        topic,
                        sums.getOrDefault(topic.name(), nothingOf(topic.name(), otherwise)),
                        answers.isNone() ? (int) UNKNOWN : readersOf.groups.size(),
                        readersOf.behindMs));
            }
        }
        return rows;
    }

    private static NodeFacts.Topic nothingOf(String topic, long amount) {
        return new NodeFacts.Topic(topic, 0, amount, amount, amount, amount, amount);
    }

    private static Row row(MetadataImage image, TopicImage topic, NodeFacts.Topic sum, int groups, long behindMs) {
        int offline = (int) topic.partitions().values().stream()
                .filter(partition -> !isServing(image, partition.leader))
                .count();
        return new Row(
                topic.name(),
                Topic.isInternal(topic.name()),
                topic.partitions().size(),
                offline,
                sum.bytes(),
                sum.walBytes(),
                sum.bytesInPerSecond(),
                sum.bytesOutPerSecond(),
                sum.recordsInPerSecond(),
                groups,
                behindMs);
    }

    static boolean isServing(MetadataImage image, int brokerId) {
        BrokerRegistration broker = image.cluster().broker(brokerId);
        return broker != null && !broker.fenced();
    }

    /** Each topic over all brokers. */
    static Map<String, NodeFacts.Topic> sums(Answers<NodeFacts.Topics> answers) {
        Map<String, NodeFacts.Topic> sums = new HashMap<>();
        answers.byBroker()
                .values()
                .forEach(answer -> answer.topics()
                        .forEach(topic -> sums.merge(
                                topic.name(),
                                topic,
                                (one, other) -> new NodeFacts.Topic(
                                        one.name(),
                                        one.partitions() + other.partitions(),
                                        one.bytes() + other.bytes(),
                                        one.walBytes() + other.walBytes(),
                                        one.bytesInPerSecond() + other.bytesInPerSecond(),
                                        one.bytesOutPerSecond() + other.bytesOutPerSecond(),
                                        one.recordsInPerSecond() + other.recordsInPerSecond()))));
        return sums;
    }

    private static Map<String, Readers> readers(Answers<NodeFacts.Groups> answers, Viewer viewer) {
        Map<String, Readers> readers = new HashMap<>();
        for (GroupLag group : GroupPages.all(answers)) {
            if (!viewer.seesGroup(group.group())) {
                continue;
            }
            for (GroupLag.PartitionLag partition : group.partitions()) {
                Readers of = readers.computeIfAbsent(partition.topic(), topic -> new Readers());
                of.groups.add(group.group());
                of.behindMs = Math.max(of.behindMs, partition.behindMs());
            }
        }
        return readers;
    }

    CompletableFuture<Page> topic(String name, Map<String, String> parameters, Viewer viewer) {

        MetadataImage image = view.image();
        TopicImage topic = image.topics().getTopic(name);
        if (topic == null) {
            throw new FreshetException(ErrorKind.MISSING, "Topic " + name + " does not exist; see /api/topics");
        }
        Map<String, String> configs = viewer.sees(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name)
                ? Secrets.hideInTopic(
                        image.configs().configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, name)))
                : Map.of();
        return view.peers()
                .askAll(new Question(NodeAnswers.TOPIC, Map.of("name", name)), NodeFacts.Partitions.class)
                .thenCombine(view.as(parameters, view.groups()), (answers, known) -> {
                    List<NodeFacts.Partition> partitions = answers.byBroker().values().stream()
                            .flatMap(answer -> answer.partitions().stream())
                            .sorted(Comparator.comparing(NodeFacts.Partition::partition))
                            .toList();
                    Set<Integer> missing = new TreeSet<>(topic.partitions().keySet());
                    partitions.forEach(partition -> missing.remove(partition.partition()));
                    History.Traffic hour = History.Traffic.sum(answers.byBroker().values().stream()
                            .map(NodeFacts.Partitions::hour)
                            .toList());
                    return new Page(
                            name,
                            topic.id().toString(),
                            partitions,
                            missing,
                            configs,
                            groups.readersOf(name, known, viewer),
                            hour,
                            known.isNone());
                });
    }
}
