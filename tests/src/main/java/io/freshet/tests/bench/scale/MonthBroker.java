// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.scale;

import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.SegmentReplacement.NewObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.ClusterController;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.compact.CompactionConfig;
import io.freshet.storage.compact.CompactionPlanner;
import io.freshet.storage.compact.LedStream;
import io.freshet.storage.compact.Rewrite;
import io.freshet.storage.compact.SegmentGroup;
import io.freshet.storage.compact.WriteBudget;
import io.freshet.storage.format.EncodedObject;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.SegmentContent;
import io.freshet.tests.bench.scale.ScaleBrokers.Led;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The uploads and the compaction planner of one broker, with a real voter and without records. Used by one thread. */
final class MonthBroker {
    static final long UPLOAD_BYTES = 64L << 20;
    private static final int RECORD_BYTES = 1000;
    private static final int ROWS_PER_COMMAND = 4000;
    private static final int IDS_AT_ONCE = 20_000;
    private static final CompactionConfig CONFIG = CompactionConfig.defaults();

    private final ClusterController controller;
    private final int brokerId;
    private final long brokerEpoch;
    private final List<Led> streams;
    private final long uploadIntervalMs;
    private final Random random;
    private final WriteBudget budget = new WriteBudget(CONFIG.maxWriteAmplification());
    private final CompactionPlanner planner;
    private long nowMs;
    private long nextId;
    private long endId;

    long uploads;
    long largeSegments;
    long largeBytes;
    long maxSmallSegments;

    MonthBroker(
            ScaleVoter voter, int brokerId, long brokerEpoch, List<Led> streams, long uploadIntervalMs, long startMs) {
        this.controller = voter.node.controller();
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.streams = streams.stream()
                .sorted(Comparator.comparingLong(stream -> stream.streamId))
                .toList();
        this.uploadIntervalMs = uploadIntervalMs;
        this.nowMs = startMs;
        this.random = new Random(brokerId);
        this.planner = new CompactionPlanner(CONFIG.shape(), new QuorumMetadata(voter.node), budget, id -> false);
    }

    /** Uploads, with a round of the planner at its default interval. The planner must never have a backlog. */
    void run(long count) {
        refresh();
        for (long i = 1; i <= count; i++) {
            commit(newId(), bundle(1));
            if (i % (CONFIG.periodMs() / uploadIntervalMs) == 0) {
                compact();
            }
        }
    }

    private void refresh() {
        planner.refresh(streams.stream()
                .map(stream -> new LedStream(stream.streamId, 0, stream.endOffset, Long.MAX_VALUE))
                .toList());
    }

    private void compact() {
        refresh();
        maxSmallSegments = Math.max(maxSmallSegments, planner.counts().smallSegments());
        for (var job = planner.next(); job.isPresent(); job = planner.next()) {
            Rewrite rewrite = job.get().rewrite();
            long objectId = newId();
            List<StreamSegment> merged = rewrite.groups().stream()
                    .map(group -> merged(group, objectId))
                    .toList();
            require(budget.trySpend(rewrite.sizeBytes()), "exceeded its write amplification");
            requireAccepted(replace(List.of(new NewObject(objectId, rewrite.sizeBytes())), rewrite.inputs(), merged));
            planner.committed(job.get(), Set.of());
            if (merged.get(0).sizeBytes() >= CONFIG.shape().largeBytes()) {
                largeSegments++;
                largeBytes += rewrite.sizeBytes();
            }
        }
        require(planner.counts().backlogSegments() == 0, "has a compaction backlog");
    }

    private static StreamSegment merged(SegmentGroup group, long objectId) {
        return new StreamSegment(
                group.streamId(),
                group.startOffset(),
                group.endOffset(),
                objectId,
                group.sizeBytes(),
                group.inputs().get(0).minTimestampMs(),
                group.inputs().get(group.inputs().size() - 1).maxTimestampMs());
    }

    double writeAmplification() {
        return budget.writeAmplification();
    }

    /** Adds what a pass over level 0 leaves of 32 uploads, but in a single bundle. */
    void addLevelOne() {
        commit(newId(), bundle(32));
    }

    /**
     * Adds what the planner leaves of {@code count × uploadsEach} uploads: {@code count} large segments for each stream, in objects of
     * their own. They replace a placeholder, which takes far fewer commands than a commit for each.
     */
    void addLarge(int count, long uploadsEach) {
        long placeholderId = newId();
        List<StreamSegment> placeholders = commit(placeholderId, bundle(count * uploadsEach));
        int streamsPerCommand = Math.max(1, ROWS_PER_COMMAND / count);
        CompletableFuture<Set<Long>> previous = CompletableFuture.completedFuture(Set.of());
        for (int first = 0; first < placeholders.size(); first += streamsPerCommand) {
            List<StreamSegment> some =
                    placeholders.subList(first, Math.min(placeholders.size(), first + streamsPerCommand));
            List<StreamSegment> large = new ArrayList<>();
            some.forEach(placeholder -> split(placeholder, count, large));
            List<NewObject> objects = large.stream()
                    .map(segment -> new NewObject(segment.objectId(), segment.sizeBytes()))
                    .toList();
            CompletableFuture<Set<Long>> sent = replace(objects, some, large);
            requireAccepted(previous);
            previous = sent;
        }
        requireAccepted(previous);
    }

    /** The values vary as real ones do, so that the rows compress no better. */
    private void split(StreamSegment whole, int count, List<StreamSegment> parts) {
        long records = (whole.endOffset() - whole.startOffset()) / count;
        long spanMs = (whole.maxTimestampMs() - whole.minTimestampMs()) / count;
        long start = whole.startOffset();
        for (int i = 1; i <= count; i++) {
            long end = i == count ? whole.endOffset() : whole.startOffset() + i * records - random.nextInt(4000);
            long endMs = whole.minTimestampMs() + i * spanMs;
            parts.add(new StreamSegment(
                    whole.streamId(),
                    start,
                    end,
                    newId(),
                    (end - start) * RECORD_BYTES + random.nextInt(100_000),
                    endMs - spanMs + random.nextInt(2000),
                    endMs - random.nextInt(2000)));
            start = end;
        }
    }

    /** Writes an object without records, so that a real broker can open the streams. */
    void uploadCheckpoints(ObjectStore store) {
        long objectId = ScaleVoter.get(controller.reserveObjectIds(1)).first();
        ObjectEncoder encoder = new ObjectEncoder(objectId, brokerId, 1 << 20);
        for (Led stream : streams) {
            long end = ++stream.endOffset;
            encoder.add(new SegmentContent(
                    stream.streamId,
                    end - 1,
                    end,
                    List.of(),
                    new SegmentCheckpoint(end, List.of(), new byte[0], List.of())));
        }
        EncodedObject object = encoder.finish();
        ScaleVoter.get(store.put(ObjectKeys.dataKey(objectId), object.body()));
        commit(objectId, object.sizeBytes(), object.segments());
    }

    /** One segment for each stream, with the bytes and the duration of {@code count} uploads. The object ID is not set. */
    private List<StreamSegment> bundle(long count) {
        long mean = UPLOAD_BYTES / streams.size();
        long spanMs = count * uploadIntervalMs;
        List<StreamSegment> segments = new ArrayList<>();
        for (Led stream : streams) {
            long bytes = count * mean - mean / 4 + random.nextLong(mean / 2);
            long start = stream.endOffset;
            stream.endOffset += 1 + bytes / RECORD_BYTES;
            segments.add(new StreamSegment(
                    stream.streamId,
                    start,
                    stream.endOffset,
                    0,
                    bytes,
                    nowMs + random.nextInt(200),
                    nowMs + spanMs - random.nextInt(200)));
        }
        nowMs += spanMs;
        uploads += count;
        return segments;
    }

    private List<StreamSegment> commit(long objectId, List<StreamSegment> segments) {
        return commit(
                objectId, segments.stream().mapToLong(StreamSegment::sizeBytes).sum(), segments);
    }

    private List<StreamSegment> commit(long objectId, long sizeBytes, List<StreamSegment> segments) {
        List<SegmentCommit> commits = new ArrayList<>();
        for (int i = 0; i < segments.size(); i++) {
            StreamSegment each = segments.get(i);
            commits.add(new SegmentCommit(
                    new StreamSegment(
                            each.streamId(),
                            each.startOffset(),
                            each.endOffset(),
                            objectId,
                            each.sizeBytes(),
                            each.minTimestampMs(),
                            each.maxTimestampMs()),
                    streams.get(i).leaderEpoch));
        }
        requireAccepted(controller.commitObject(new ObjectCommit(objectId, sizeBytes, brokerId, brokerEpoch, commits)));
        return commits.stream().map(SegmentCommit::segment).toList();
    }

    private CompletableFuture<Set<Long>> replace(
            List<NewObject> objects, List<StreamSegment> removed, List<StreamSegment> inserted) {
        return controller.replaceSegments(new SegmentReplacement(brokerId, brokerEpoch, objects, removed, inserted));
    }

    private long newId() {
        if (nextId == endId) {
            nextId = ScaleVoter.get(controller.reserveObjectIds(IDS_AT_ONCE)).first();
            endId = nextId + IDS_AT_ONCE;
        }
        return nextId++;
    }

    private void requireAccepted(CompletableFuture<Set<Long>> rejected) {
        require(ScaleVoter.get(rejected).isEmpty(), "had segments rejected");
    }

    private void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException("Broker " + brokerId + " " + failure);
        }
    }
}
