// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Elects this broker's coordinator for each partition of its topic that opens here, and resigns it from each that closes or fails.
 * For one partition the two always take turns, so Kafka's coordinator begins exactly one load for each {@link CoordinatorTerm}, in their
 * order. An expired lease does not end a term: the coordinator keeps its state and resumes when the lease is renewed. Safe for use
 * by many threads.
 */
public final class CoordinatorElections implements PartitionLogs.LeadershipListener {
    private final String topic;
    private final PartitionLogs partitions;
    private final Change elect;
    private final Change resign;

    /** Changed under this object's lock. */
    private final Map<Integer, CoordinatorTerm> current = new ConcurrentHashMap<>();

    private final Map<Integer, Queue<CoordinatorTerm>> notLoaded = new ConcurrentHashMap<>();
    private volatile Runnable loadListener = () -> {};

    /** @param topic the internal topic that holds the coordinator's state */
    public CoordinatorElections(String topic, PartitionLogs partitions, Change elect, Change resign) {
        this.topic = topic;
        this.partitions = partitions;
        this.elect = elect;
        this.resign = resign;
    }

    /** One partition under the leader epoch that it was opened with. */
    @FunctionalInterface
    public interface Change {
        void accept(int partition, int leaderEpoch);
    }

    /** Follows the partitions from now on; those that are open already are elected at once. */
    public void follow(int partitionCount) {
        partitions.addLeadershipListener(this);
        for (int partition = 0; partition < partitionCount; partition++) {
            partitions.ownedLog(new TopicPartition(topic, partition)).ifPresent(this::onOpened);
        }
    }

    @Override
    public void onOpened(PartitionLog log) {
        if (log.id().topic().equals(topic)) {
            begin(log);
        }
    }

    @Override
    public void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted) {
        if (partition.topic().equals(topic)) {
            endIf(partition.partition(), log -> log.leaderEpoch() == leaderEpoch);
        }
    }

    /** Appends that were given offsets will never be durable: what the coordinator holds in memory must not be served. */
    @SuppressWarnings("ReferenceEquality")
    public void onFailed(PartitionLog failed) {
        endIf(failed.id().partition(), log -> log == failed);
    }

    /** Whether this broker leads the partition, but is still opening it or loading its coordinator. Takes no lock. */
    public boolean isLoading(int partition) {
        TopicPartition id = new TopicPartition(topic, partition);
        if (partitions.isArriving(id)) {
            return true;
        }
        CoordinatorTerm term = current.get(partition);
        return term == null ? partitions.ownedLog(id).isPresent() : term.isLoading();
    }

    /** Runs {@code listener}, which must not block, after each load has completed or failed. */
    public void whenLoaded(Runnable listener) {
        loadListener = listener;
    }

    /** The term's load has ended. After a very short one, a request may still precede the outcome, and gets a retriable error. */
    void onLoaded(CoordinatorTerm term) {
        term.endLoading();
        loadListener.run();
    }

    /** The term of the load that the coordinator begins now. */
    CoordinatorTerm nextToLoad(int partition) {
        return notLoaded(partition).remove();
    }

    private Queue<CoordinatorTerm> notLoaded(int partition) {
        return notLoaded.computeIfAbsent(partition, first -> new ConcurrentLinkedQueue<>());
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void begin(PartitionLog opened) {
        if (partitions.ownedLog(opened.id().topicPartition()).orElse(null) != opened) {
            return; // It has closed meanwhile.
        }
        int partition = opened.id().partition();
        endIf(partition, log -> log != opened);
        CoordinatorTerm term = new CoordinatorTerm(opened);
        if (current.putIfAbsent(partition, term) == null) {
            notLoaded(partition).add(term);
            elect.accept(partition, opened.leaderEpoch());
        }
    }

    private synchronized void endIf(int partition, Predicate<PartitionLog> isOver) {
        CoordinatorTerm term = current.get(partition);
        if (term != null && isOver.test(term.log())) {
            current.remove(partition);
            term.end();
            resign.accept(partition, term.log().leaderEpoch());
        }
    }
}
