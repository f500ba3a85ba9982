// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.jspecify.annotations.Nullable;

/** Decides which transactions have all of their output in a point; see recovery/design/restored-points.md. Used by one thread. */
final class CompleteTransactions {
    private final Map<TopicPartition, OutputPartition> partitions;
    private final long recentMs;
    private final long expiredMs;
    private final Map<Long, Producer> producers = new HashMap<>();
    private final Map<String, Producer> byTransactionalId = new HashMap<>();

    /** By broker ID: the time of the newest marker that it has uploaded. */
    private final Map<Integer, Long> uploadedMs = new HashMap<>();

    private final Map<Long, Set<Integer>> brokersByProducer = new HashMap<>();
    private final Set<Integer> behind = new HashSet<>();
    private long compactedMs = -1;

    /**
     * A commit marker in {@code __consumer_offsets}.
     *
     * @param earliest see {@link Marker#earliest}
     */
    record Commit(long producerId, Marker marker, Marker earliest, long timeMs) {}

    private static final class Producer {
        final Set<TopicPartition> partitions = new HashSet<>();

        /** The time of the first decision whose marker each partition lacks. */
        final Map<TopicPartition, Long> behindSinceMs = new HashMap<>();

        @Nullable
        TxnTransitMetadata first;

        @Nullable
        TxnTransitMetadata last;

        @Nullable
        Marker firstIncomplete;

        long endedMs = -1;
        int coordinatorId = -1;
        boolean isReplaced;
    }

    /**
     * @param partitions empty if no WAL had records
     * @param recentMs a working broker has uploaded all records from before this time
     * @param expiredMs partitions may have forgotten the producers from before this time
     */
    CompleteTransactions(Map<TopicPartition, OutputPartition> partitions, long recentMs, long expiredMs) {
        this.partitions = partitions;
        this.recentMs = recentMs;
        this.expiredMs = expiredMs;
        partitions.forEach((name, partition) -> {
            uploadedMs.putIfAbsent(partition.brokerId(), -1L);
            partition.producers().forEach((producerId, state) -> {
                producer(producerId).partitions.add(name);
                uploadedMs.merge(partition.brokerId(), state.markerTimeMs(), Math::max);
            });
        });
    }

    private Producer producer(long producerId) {
        return producers.computeIfAbsent(producerId, id -> new Producer());
    }

    /** Notes that {@code __transaction_state} lacks records from before this time. */
    void compacted(long timeMs) {
        compactedMs = Math.max(compactedMs, timeMs);
    }

    /** Notes that log compaction may not have waited for the broker's records from this time on. */
    void mayBeBehind(int brokerId, long sinceMs) {
        behind.add(brokerId);
        uploadedMs.computeIfPresent(brokerId, (id, markerMs) -> Math.max(markerMs, sinceMs));
    }

    /** Called for the records of {@code __transaction_state} in order. */
    void replay(int brokerId, String transactionalId, TxnTransitMetadata state) {
        Producer producer = producer(state.producerId());
        Producer previous = byTransactionalId.put(transactionalId, producer);
        if (previous != null && !previous.equals(producer)) {
            previous.isReplaced = true;
        }
        producer.first = Objects.requireNonNullElse(producer.first, state);
        producer.last = state;
        producer.coordinatorId = brokerId;
        if (state.txnState() == TransactionState.PREPARE_COMMIT || state.txnState() == TransactionState.PREPARE_ABORT) {
            checkMarkers(producer, state);
        } else if (state.txnState() != TransactionState.ONGOING) {
            producer.endedMs = state.txnLastUpdateTimestamp();
        }
    }

    private void checkMarkers(Producer producer, TxnTransitMetadata decision) {
        long timeMs = decision.txnLastUpdateTimestamp();
        Marker marker = decision.clientTransactionVersion().supportsEpochBump()
                ? Marker.of(decision.producerEpoch())
                : new Marker(decision.producerEpoch(), timeMs);
        Marker earliest = marker.earliest(producer.endedMs < 0 ? decision.txnStartTimestamp() : producer.endedMs);
        for (TopicPartition name : decision.topicPartitions()) {
            OutputPartition partition = partitions.get(name);
            if (partition == null
                    || Topic.isInternal(name.topic())
                    || has(partition, decision.producerId(), earliest, timeMs)) {
                continue;
            }
            producer.partitions.add(name);
            producer.behindSinceMs.putIfAbsent(name, timeMs);
            if (producer.firstIncomplete == null && decision.txnState() == TransactionState.PREPARE_COMMIT) {
                producer.firstIncomplete = marker.earliest(0);
            }
        }
    }

    /** The trace of an old marker can be gone, because producers expire, records are deleted and topics are re-created. */
    private boolean has(OutputPartition partition, long producerId, Marker earliest, long timeMs) {
        return partition
                .reaches(producerId, earliest)
                .orElse(!isRecent(timeMs)
                        && (timeMs < expiredMs
                                || partition.maxTimestampMs() >= timeMs
                                || partition.producers().containsKey(producerId)));
    }

    /** Whether a WAL may have had records that the point lacks. */
    boolean mayLackRecords() {
        return !partitions.isEmpty();
    }

    boolean isRecent(long timeMs) {
        return timeMs > recentMs;
    }

    /** Call it after the replay. */
    boolean includes(Commit commit) {
        if (!mayLackRecords()) {
            return true;
        }
        Producer producer = producer(commit.producerId);
        if (producer.first == null || producer.last == null) {
            return commit.timeMs <= Math.max(expiredMs, compactedMs + Marker.CLOCK_SKEW_MS)
                    && isUploaded(producer, commit);
        }
        return (producer.isReplaced || isDecidedBy(producer.last, commit))
                && (producer.firstIncomplete == null || !commit.marker.reaches(producer.firstIncomplete))
                && (!isDecidedBy(producer.first, commit) || isUploaded(producer, commit));
    }

    /** Whether log compaction has removed the list of the transaction's partitions. */
    boolean lacksDecision(Commit commit) {
        TxnTransitMetadata first = producer(commit.producerId).first;
        return first == null ? commit.timeMs <= compactedMs + Marker.CLOCK_SKEW_MS : isDecidedBy(first, commit);
    }

    /** Whether no broker can lack output of such a transaction, whichever partitions it had. */
    boolean isProven(Commit commit) {
        return unproven(commit, uploadedMs.keySet()).stream()
                .noneMatch(id -> isRecent(commit.timeMs) || behind.contains(id));
    }

    /** Those of the brokers that have uploaded neither this transaction's marker nor a later one. */
    private Set<Integer> unproven(Commit commit, Set<Integer> brokers) {
        Producer producer = producer(commit.producerId);
        Set<Integer> unproven = new HashSet<>(brokers);
        unproven.removeIf(id -> id == producer.coordinatorId
                || uploadedMs.getOrDefault(id, -1L) > commit.timeMs + Marker.CLOCK_SKEW_MS);
        for (TopicPartition name : producer.partitions) {
            OutputPartition partition = Objects.requireNonNull(partitions.get(name));
            if (has(partition, commit.producerId, commit.earliest, commit.timeMs)) {
                unproven.remove(partition.brokerId());
            }
        }
        return unproven;
    }

    /** Whether the coordinator had decided the transaction when it wrote this state. */
    private static boolean isDecidedBy(TxnTransitMetadata state, Commit commit) {
        return switch (state.txnState()) {
            case ONGOING -> new Marker(state.producerEpoch(), state.txnStartTimestamp()).reaches(commit.marker);
            case EMPTY -> Marker.of(state.producerEpoch()).reaches(commit.marker);
            default -> new Marker(state.producerEpoch(), state.txnLastUpdateTimestamp()).reaches(commit.earliest);
        };
    }

    /** For a transaction whose list of partitions was removed by log compaction. */
    private boolean isUploaded(Producer producer, Commit commit) {
        Set<Integer> unproven =
                unproven(commit, brokersByProducer.computeIfAbsent(commit.producerId, this::possibleBrokers));
        Set<Integer> stuck = new HashSet<>();
        boolean isRecent = isRecent(commit.timeMs);
        for (TopicPartition name : producer.partitions) {
            OutputPartition partition = Objects.requireNonNull(partitions.get(name));
            Long behindSinceMs = producer.behindSinceMs.get(name);
            if (has(partition, commit.producerId, commit.earliest, commit.timeMs)) {
                continue;
            }
            if ((partition.isOpen(commit.producerId) && (isRecent || !commit.marker.hasTime()))
                    || (behindSinceMs != null && isRecent)) {
                return false;
            } else if (partition.isStranded() || (behindSinceMs != null && !isRecent(behindSinceMs))) {
                stuck.add(partition.brokerId());
            }
        }
        return isRecent ? unproven.isEmpty() : Collections.disjoint(unproven, stuck);
    }

    /** Any broker may have output of a running job. An idle broker proves nothing, so an idle job is assumed to use only its known topics. */
    private Set<Integer> possibleBrokers(long producerId) {
        Producer producer = producer(producerId);
        Set<String> topics = producer.partitions.stream()
                .map(TopicPartition::topic)
                .filter(topic -> !Topic.isInternal(topic))
                .collect(Collectors.toSet());
        boolean isIdle =
                (producer.last == null || producer.last.topicPartitions().isEmpty())
                        && producer.behindSinceMs.isEmpty();
        return partitions.entrySet().stream()
                .filter(partition -> !isIdle
                        || topics.isEmpty()
                        || topics.contains(partition.getKey().topic()))
                .map(partition -> partition.getValue().brokerId())
                .collect(Collectors.toSet());
    }
}
