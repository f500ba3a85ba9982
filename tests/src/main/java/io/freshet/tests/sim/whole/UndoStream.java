// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partition;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.tests.sim.Ledger.Known;
import io.freshet.tests.sim.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/** What clients were promised about one stream of {@link UndoLoad}, through all deletions and undeletes of its topic. */
final class UndoStream {
    /** A deletion waits 20 s for a leader, by a clock that may drift. */
    private static final long MIN_WAIT_MS = 19_000;

    final long id;
    final long createdMs;

    /** The purges that may still take effect. */
    int openPurges;

    /** A purge accepts a lowered retention, so what that removes afterward need not be kept. */
    boolean wasPurged;

    /** The committed end offset at the topic's first mark. The expiry of later records may displace the kept ones. */
    long markedEndOffset = -1;

    private final WholeCluster cluster;
    private final World world;
    private final long retentionMs;
    private final int partition;
    private final TreeMap<Long, Known> acknowledged = new TreeMap<>();

    /** Each batch has its own producer ID. This includes those that an incomplete partition has lost. */
    private final Map<Long, Known> byProducer = new HashMap<>();

    /** The offsets of the requests to delete records, with the earliest time from which their retention may count. */
    private final TreeMap<Long, Long> deletions = new TreeMap<>();

    private Uuid topicId;
    private StreamState state;
    private boolean isKept;
    private boolean isGone;
    private int openRestores;
    private int restoreCount;
    private long startOffset;
    private long deletionRequestedMs = -1;
    private long erasedOffset;
    private long deletedOffset;
    private int deletedInLeaderEpoch;
    private int firstCompleteLeaderEpoch;

    UndoStream(WholeCluster cluster, long id, Uuid topicId, int partition, long retentionMs) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.id = id;
        this.topicId = topicId;
        this.partition = partition;
        this.retentionMs = retentionMs;
        this.createdMs = world.time.nowMs();
        this.state = cluster.manifests().stream(id).orElseThrow();
    }

    Uuid topicId() {
        return topicId;
    }

    boolean isLive() {
        return !isKept && !isGone;
    }

    boolean isGone() {
        return isGone;
    }

    /** The log start offset according to the quorum. */
    long startOffset() {
        return startOffset;
    }

    long acknowledgedEndOffset() {
        return acknowledged.isEmpty() ? 0 : acknowledged.lastEntry().getValue().endOffset();
    }

    boolean isAcknowledged(long producerId) {
        return acknowledged.containsValue(byProducer.get(producerId));
    }

    /** Follows the committed state, and checks that a request explains each change. */
    void onCommit() {
        Optional<StreamState> live = cluster.manifests().stream(id);
        Optional<StreamState> present = live.or(() -> cluster.manifests().keptStream(id));
        if (present.isEmpty()) {
            isGone = true;
            world.counts.add(openPurges > 0 ? "topic is purged" : "deleted topic expires");
            check(
                    cluster.undo().get(DeletedTopic.class, topicId).isEmpty()
                            && (openPurges > 0 || (isKept && mayHaveExpired(deletionRequestedMs))),
                    () -> "is removed although its topic was neither purged nor has expired");
            return;
        }
        StreamState before = state;
        state = present.get();
        if (live.isEmpty() && !isKept) {
            onTopicDeleted(cluster.undo().get(DeletedTopic.class, topicId).orElseThrow());
        } else if (live.isPresent() && isKept) {
            world.counts.add("topic is undeleted");
            topicId = cluster.image()
                    .topics()
                    .getTopic(cluster.manifests().partition(id).orElseThrow().topic())
                    .id();
            deletionRequestedMs = -1;
        }
        isKept = live.isEmpty();
        if (markedEndOffset < 0 && cluster.undo().lowered(topicId).isPresent()) {
            markedEndOffset = before.endOffset();
        }
        checkKept();
        check(state.leaderEpoch() >= before.leaderEpoch(), () -> "has a lower leader epoch than " + before);
        check(state.startOffset() <= erasableOffset(), () -> "is trimmed, but must keep " + erasableOffset());
        followStart(before);
    }

    private void onTopicDeleted(DeletedTopic deleted) {
        world.counts.add("topic is deleted and kept");
        if (deleted.incompletePartitions().contains(partition)) {
            world.counts.add("deleted partition is incomplete");
            check(world.time.nowMs() - deletionRequestedMs >= MIN_WAIT_MS, () -> "is incomplete without a wait");
            acknowledged.tailMap(state.endOffset()).clear();
            firstCompleteLeaderEpoch = deleted.leaderEpoch();
        }
    }

    private void checkKept() {
        check(
                !isKept || acknowledgedEndOffset() <= state.endOffset(),
                () -> "is kept without the acknowledged " + acknowledged.lastEntry());
    }

    private void followStart(StreamState before) {
        long former = startOffset;
        startOffset = Math.max(
                state.startOffset(),
                cluster.undo()
                        .get(KeptRecords.class, id)
                        .map(kept -> kept.last().endOffset())
                        .orElse(0L));
        check(startOffset <= requestedOffset(), () -> "starts at " + startOffset + " without a request");
        if (startOffset < former) {
            world.counts.add("records are restored");
            restoreCount++;
            deletedOffset = 0;
            check(
                    openRestores > 0 && state.leaderEpoch() > before.leaderEpoch() && startOffset <= erasableOffset(),
                    () -> "lowers its start from " + former + " to " + startOffset + " without a complete restore");
        }
    }

    private long requestedOffset() {
        return Math.max(erasedOffset, deletions.isEmpty() ? 0 : deletions.lastKey());
    }

    /** The records from this offset on must be stored. */
    private long erasableOffset() {
        return deletions.entrySet().stream()
                .filter(deletion -> openPurges > 0 || mayHaveExpired(deletion.getValue()))
                .mapToLong(Map.Entry::getKey)
                .reduce(erasedOffset, Math::max);
    }

    private boolean mayHaveExpired(long sinceMs) {
        return world.time.nowMs() - sinceMs >= retentionMs * 9 / 10
                || (retentionMs < UndoLoad.LONG_RETENTION_MS && world.counts.of("wall clock jumps") > 0);
    }

    void topicDeletionRequested() {
        if (deletionRequestedMs < 0) {
            deletionRequestedMs = world.time.nowMs();
        }
    }

    /** Returns the check of a successful response. */
    Runnable restoreRequested() {
        long formerStartOffset = startOffset;
        int formerCount = restoreCount;
        openRestores++;
        return () -> {
            openRestores--;
            check(
                    restoreCount > formerCount || formerStartOffset <= erasableOffset(),
                    () -> "still starts at " + startOffset + " after a restore");
        };
    }

    void purged() {
        openPurges--;
        erasedOffset = requestedOffset();
    }

    /** Records a request whose records must be kept for the retention from {@code sinceMs} on. */
    void deletionRequested(long offset, long sinceMs) {
        deletions.merge(offset, sinceMs, Math::min);
    }

    /** Ordinary retention keeps nothing. */
    void expiryRequested(long offset) {
        erasedOffset = Math.max(erasedOffset, offset);
    }

    void deleted(long offset, int leaderEpoch) {
        if (!isGone && leaderEpoch == state.leaderEpoch() && offset > deletedOffset) {
            check(startOffset >= offset, () -> "starts at " + startOffset + " after a deletion up to " + offset);
            deletedOffset = offset;
            deletedInLeaderEpoch = leaderEpoch;
        }
    }

    void acknowledged(Known batch, int leaderEpoch) {
        if (isGone || leaderEpoch < firstCompleteLeaderEpoch) {
            return;
        }
        checkPlace(batch);
        byProducer.put(batch.producerId(), batch);
        acknowledged.put(batch.baseOffset(), batch);
        checkKept();
    }

    /** Checks the range of offsets that a leader serves. */
    void serves(Partition log) {
        if (isLive() && log.leaderEpoch() == state.leaderEpoch()) {
            check(
                    log.logStartOffset() <= startOffset && log.logEndOffset() >= acknowledgedEndOffset(),
                    () -> "is served from " + log.logStartOffset() + " to " + log.logEndOffset() + ", instead of "
                            + startOffset + " to " + acknowledgedEndOffset());
        }
        check(
                isGone || log.leaderEpoch() < deletedInLeaderEpoch || log.logStartOffset() >= deletedOffset,
                () -> "serves deleted records from " + log.logStartOffset() + " to " + deletedOffset);
    }

    /** Checks the response to a fetch, and returns the next offset. */
    long read(long offset, List<Known> batches, int leaderEpoch) {
        long next = offset;
        for (Known batch : batches) {
            long expected = next;
            check(
                    batch.baseOffset() <= expected
                            && expected < batch.endOffset()
                            && batch.producerId() / UndoLoad.PRODUCERS_PER_STREAM == id + 1,
                    () -> "has " + batch + " at offset " + expected);
            if (!isGone && leaderEpoch >= firstCompleteLeaderEpoch) {
                checkPlace(batch);
            }
            next = batch.endOffset();
        }
        return next;
    }

    private void checkPlace(Known batch) {
        Map.Entry<Long, Known> lower = acknowledged.lowerEntry(batch.endOffset());
        Known same = byProducer.getOrDefault(batch.producerId(), batch);
        check(same.equals(batch), () -> "has " + batch + ", which was acknowledged as " + same);
        check(
                lower == null
                        || lower.getValue().endOffset() <= batch.baseOffset()
                        || lower.getValue().equals(batch),
                () -> "has " + batch + " in the place of the acknowledged " + lower);
    }

    private void check(boolean holds, Supplier<String> otherwise) {
        world.ledger.check(holds, () -> state + " " + otherwise.get());
    }
}
