// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.LeaderEras;
import io.freshet.recovery.backup.BackupReport.ClampedOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The committed offsets in one partition of {@code __consumer_offsets}, replayed by the rules of Kafka's coordinator. */
final class GroupPositions implements OffsetClamps.Positions {
    private final CompleteTransactions transactions;
    private final int leaderEpoch;
    private final Map<OffsetCommitKey, Commit> committed = new LinkedHashMap<>();
    private final Map<Long, Map<OffsetCommitKey, Commit>> pendingByProducer = new TreeMap<>();
    private final Map<Long, Marker> lastMarkers = new HashMap<>();
    private final Set<Long> incompleteProducers = new HashSet<>();

    /** For the offsets that an incomplete transaction has committed, the commit before the first such one. */
    private final Map<OffsetCommitKey, Optional<Commit>> lastComplete = new HashMap<>();

    /** Those whose earlier commits may have been removed by log compaction. */
    private final Set<OffsetCommitKey> unresolved = new HashSet<>();

    private final UnverifiedGroups unverified;

    private long nextOffset;

    /** The offset after the last gap in the log. */
    private long gapEndOffset = -1;

    /**
     * @param order later records have higher values
     * @param isSettled whether it precedes an earlier restore, after which the job has continued
     * @param followsGap whether the log lacks earlier records
     */
    private record Commit(
            long order,
            OffsetCommitValue value,
            short version,
            short producerEpoch,
            boolean isSettled,
            boolean followsGap) {}

    /** @param leaderEpoch of the partition at the point */
    GroupPositions(CompleteTransactions transactions, int leaderEpoch) {
        this.transactions = transactions;
        this.leaderEpoch = leaderEpoch;
        this.unverified = new UnverifiedGroups(transactions);
    }

    @Override
    public CoordinatorRecordSerde serde() {
        return new GroupCoordinatorRecordSerde();
    }

    @Override
    public void replay(RecordBatch batch, long offset, CoordinatorRecord replayed) {
        advance(offset);
        boolean followsGap = gapEndOffset >= 0;
        if (!(replayed.key() instanceof OffsetCommitKey key)) {
            return;
        }
        ApiMessageAndVersion value = replayed.value();
        if (value == null) {
            committed.remove(key);
            lastComplete.remove(key);
            unresolved.remove(key);
            pendingByProducer.values().forEach(pending -> pending.remove(key));
            return;
        }
        Map<OffsetCommitKey, Commit> commits = batch.isTransactional()
                ? pendingByProducer.computeIfAbsent(batch.producerId(), absent -> new LinkedHashMap<>())
                : committed;
        commits.put(
                key,
                new Commit(
                        offset,
                        (OffsetCommitValue) value.message(),
                        value.version(),
                        batch.producerEpoch(),
                        isSettled(batch),
                        followsGap));
    }

    private void advance(long offset) {
        if (offset > nextOffset) {
            gapEndOffset = offset;
        }
        nextOffset = offset + 1;
    }

    private boolean isSettled(RecordBatch batch) {
        return LeaderEras.hasNext(batch.partitionLeaderEpoch())
                && LeaderEras.next(batch.partitionLeaderEpoch()) <= leaderEpoch;
    }

    @Override
    public void endTransaction(RecordBatch marker, boolean isCommitted) {
        advance(marker.baseOffset());
        long producerId = marker.producerId();
        Map<OffsetCommitKey, Commit> pending =
                Objects.requireNonNullElse(pendingByProducer.remove(producerId), Map.of());
        Marker written = new Marker(marker.producerEpoch(), marker.maxTimestamp());
        Marker previous = Objects.requireNonNullElse(lastMarkers.put(producerId, written), new Marker(-1, 0));
        if (!isCommitted) {
            return;
        }
        int epochBefore =
                pending.values().stream().mapToInt(Commit::producerEpoch).max().orElse(previous.producerEpoch());
        Marker place = written.producerEpoch() > epochBefore ? Marker.of(written.producerEpoch()) : written;
        var ended =
                new CompleteTransactions.Commit(producerId, place, place.earliest(previous.timeMs()), written.timeMs());
        if (!isSettled(marker)) {
            long firstOffset =
                    pending.values().stream().mapToLong(Commit::order).min().orElse(0);
            unverified.add(
                    ended, pending.keySet().stream().map(OffsetCommitKey::group).toList(), gapEndOffset >= firstOffset);
        }
        if ((!pending.isEmpty() || transactions.isRecent(written.timeMs())) && !transactions.includes(ended)) {
            incompleteProducers.add(producerId);
        }
        pending.forEach(
                (key, commit) -> apply(key, commit, commit.isSettled || !incompleteProducers.contains(producerId)));
    }

    /** A transaction whose marker was only in the WAL is open here, but log compaction may have removed the commits before it. */
    @Override
    public void endReplay() {
        pendingByProducer
                .values()
                .forEach(pending -> pending.forEach((key, commit) -> {
                    if (transactions.mayLackRecords() && commit.followsGap && !committed.containsKey(key)) {
                        apply(key, commit, false);
                    }
                }));
    }

    private void apply(OffsetCommitKey key, Commit commit, boolean isComplete) {
        Commit known = committed.get(key);
        if (known != null && known.order > commit.order) {
            return;
        }
        committed.put(key, commit);
        if (!isComplete && !lastComplete.containsKey(key)) {
            lastComplete.put(key, Optional.ofNullable(known));
            if (known == null && commit.followsGap) {
                unresolved.add(key);
            }
        }
    }

    Set<String> unverifiedGroups() {
        return unverified.find();
    }

    /** Whether an offset must move back to a commit that only an earlier point can have. */
    boolean needsEarlierPoint() {
        return !unresolved.isEmpty();
    }

    /** Takes such commits from the same partition at an earlier point. */
    void addEarlier(GroupPositions earlier) {
        unresolved.forEach(key -> lastComplete.put(key, earlier.safeCommit(key)));
        unresolved.retainAll(earlier.unresolved);
    }

    /** The last commit that is not ahead of the output. */
    private Optional<Commit> safeCommit(OffsetCommitKey key) {
        return lastComplete.getOrDefault(key, Optional.ofNullable(committed.get(key)));
    }

    /** An open transaction may still be committed, with only a part of its output. A later record overrides its offsets. */
    @Override
    public void clamp(OffsetClamps.Bounds logs, BiConsumer<ClampedOffset, CoordinatorRecord> sink) {
        Map<OffsetCommitKey, Long> ahead = new LinkedHashMap<>();
        committed.forEach((key, commit) -> {
            if (commit.value.offset() > limit(logs, key, commit)) {
                ahead.put(key, commit.value.offset());
            }
        });
        pendingByProducer
                .values()
                .forEach(pending -> pending.forEach((key, commit) -> {
                    if (transactions.mayLackRecords() || commit.value.offset() > endOffset(logs, key, commit)) {
                        ahead.merge(key, commit.value.offset(), Math::max);
                    }
                }));
        ahead.forEach((key, from) -> {
            String partition = key.topic() + "-" + key.partition();
            Commit commit = committed.get(key);
            if (commit == null) {
                sink.accept(new ClampedOffset(key.group(), partition, from, -1), CoordinatorRecord.tombstone(key));
                return;
            }
            long to = Math.min(commit.value.offset(), limit(logs, key, commit));
            // Kafka Streams stores its stream time in the metadata, and would drop older records as late.
            String metadata = safeCommit(key).map(safe -> safe.value.metadata()).orElse("");
            OffsetCommitValue value =
                    commit.value.duplicate().setOffset(to).setLeaderEpoch(-1).setMetadata(metadata);
            sink.accept(
                    new ClampedOffset(key.group(), partition, from, to),
                    CoordinatorRecord.record(key, new ApiMessageAndVersion(value, commit.version)));
        });
    }

    /** Without a valid offset, {@code auto.offset.reset} could skip the input, so the group moves to the start of the partition. */
    private long limit(OffsetClamps.Bounds logs, OffsetCommitKey key, Commit commit) {
        long endOffset = endOffset(logs, key, commit);
        if (endOffset == Long.MAX_VALUE || !lastComplete.containsKey(key)) {
            return endOffset;
        }
        long safeOffset = safeCommit(key)
                .filter(safe -> endOffset(logs, key, safe) == endOffset)
                .map(safe -> safe.value.offset())
                .orElse(0L);
        return Math.min(
                endOffset,
                Math.max(safeOffset, logs.startOffset(logs.topics().getTopic(key.topic()), key.partition())));
    }

    /** There is no limit for the offsets of a deleted topic. */
    private static long endOffset(OffsetClamps.Bounds logs, OffsetCommitKey key, Commit commit) {
        TopicImage topic = logs.topics().getTopic(key.topic());
        Uuid topicId = commit.value.topicId();
        return topic != null && (topicId.equals(Uuid.ZERO_UUID) || topicId.equals(topic.id()))
                ? logs.endOffset(topic, key.partition())
                : Long.MAX_VALUE;
    }
}
