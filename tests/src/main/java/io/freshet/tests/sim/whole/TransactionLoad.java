// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partition;
import io.freshet.common.stream.LeaderEras;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.NodeRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.jspecify.annotations.Nullable;

/** Transactional producers and read-committed consumers, on a dedicated topic that is never deleted. */
final class TransactionLoad {
    private static final String TOPIC = "transactions";
    private static final Set<String> TOPICS = Set.of(TOPIC, Topic.TRANSACTION_STATE_TOPIC_NAME);
    private static final long FOUND_LIMIT_MS = 120_000;
    private static final long ASK_AGAIN_MS = 10_000;

    private final WholeCluster cluster;
    private final SimRandom random;
    private final TransactionLedger ledger;
    private final List<SimTransactor> transactors = new ArrayList<>();
    private final List<CommittedReader> readers = new ArrayList<>();
    private final List<TopicPartition> partitions = new ArrayList<>();
    private long requestedAtMs = -ASK_AGAIN_MS;

    TransactionLoad(WholeCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.storage().random.fork();
        this.ledger = new TransactionLedger(cluster.storage().ledger, this::losses);
        int count = 1 + random.below(4);
        for (int partition = 0; partition < count; partition++) {
            partitions.add(new TopicPartition(TOPIC, partition));
        }
    }

    /** Increases with each unclean election of the two topics. */
    private long losses() {
        return TOPICS.stream()
                .map(name -> cluster.image().topics().getTopic(name))
                .filter(Objects::nonNull)
                .flatMap(topic -> topic.partitions().values().stream())
                .mapToLong(partition -> LeaderEras.firstValid(partition.leaderEpoch))
                .sum();
    }

    /** Whether others must leave the topic alone. */
    static boolean has(String topic) {
        return TOPICS.contains(topic);
    }

    void start(Course course) {
        course.runUntil(FOUND_LIMIT_MS, this::hasTopics, () -> "the topics of transactions are not made");
        if (!course.isFine()) {
            return;
        }
        for (int i = 1 + random.below(3); i > 0; i--) {
            transactors.add(new SimTransactor(cluster, ledger, partitions, i));
        }
        partitions.forEach(partition -> readers.add(new CommittedReader(cluster, ledger, partition)));
        transactors.forEach(SimTransactor::begin);
        readers.forEach(CommittedReader::fetch);
        FeatureLoad feature = cluster.feature();
        if (feature != null) {
            feature.readCommitted(partitions, ledger);
        }
    }

    private boolean hasTopics() {
        if (TOPICS.stream().allMatch(topic -> cluster.image().topics().getTopic(topic) != null)) {
            return true;
        }
        List<NodeRun> runs =
                cluster.quorum().runs().stream().filter(NodeRun::isReady).toList();
        if (!runs.isEmpty() && cluster.storage().time.nowMs() - requestedAtMs > ASK_AGAIN_MS) {
            requestedAtMs = cluster.storage().time.nowMs();
            create(runs.get(random.below(runs.size())), TOPIC, partitions.size());
            create(
                    runs.get(random.below(runs.size())),
                    Topic.TRANSACTION_STATE_TOPIC_NAME,
                    BrokerTransactions.COORDINATORS);
        }
        return false;
    }

    private static void create(NodeRun run, String name, int count) {
        CreateTopicsRequestData request = new CreateTopicsRequestData()
                .setTopics(new CreatableTopicCollection(List.of(new CreatableTopic()
                                .setName(name)
                                .setNumPartitions(count)
                                .setReplicationFactor((short) 1))
                        .iterator()));
        run.process().after(0, "create topic", () -> run.quorum().controller().createTopics(request, Set.of()));
    }

    void stop() {
        transactors.forEach(SimTransactor::stop);
    }

    /** Returns a producer with an unfinished transaction, or null if there is none. */
    @Nullable
    String whoWaits() {
        List<SimTransactor> waiting =
                transactors.stream().filter(each -> !each.isDone()).toList();
        return waiting.isEmpty() ? null : "waiting: " + waiting;
    }

    /** Nothing fails any more: all transactions come to an end, and readers to the end of each partition. */
    void settle(Course course) {
        if (losses() > 0) {
            // A reader may be beyond the offset at which its partition was truncated.
            readers.forEach(CommittedReader::stop);
            readers.replaceAll(reader -> new CommittedReader(cluster, ledger, reader.partition()));
            readers.forEach(CommittedReader::fetch);
        }
        course.runUntil(Course.HEAL_LIMIT_MS, () -> unread() == null, () -> String.valueOf(unread()));
        readers.forEach(CommittedReader::stop);
        if (course.isFine()) {
            ledger.evaluate();
        }
    }

    private @Nullable String unread() {
        for (CommittedReader reader : readers) {
            Optional<Partition> log = cluster.quorum().brokers().stream()
                    .map(broker -> broker.storage())
                    .flatMap(storage -> ((RealStorage) storage).partition(reader.partition()).stream())
                    .max(java.util.Comparator.comparingInt(Partition::leaderEpoch));
            if (log.isEmpty() || reader.position() < log.get().logEndOffset()) {
                return "readers of committed records have come to " + reader.position() + " of " + reader.partition()
                        + ", whose last stable offset is "
                        + log.map(Partition::lastStableOffset).orElse(-1L) + ", and the end "
                        + log.map(Partition::logEndOffset).orElse(-1L) + "; producers "
                        + log.map(Partition::activeProducers).orElse(List.of());
            }
        }
        return null;
    }
}
