// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.fake.MemoryStreamMetadata;
import io.freshet.storage.fake.SimRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The manifests and the planner of one broker, without an object store. */
final class PlannedBroker {
    static final long UPLOAD_INTERVAL_MS = 2000;
    private static final int BROKER = 1;
    private static final CompactionConfig.Shape SHAPE = CompactionConfig.Shape.defaults();

    final MemoryStreamMetadata metadata = new MemoryStreamMetadata(new SimRuntime(0));
    long maxSpanMs = Long.MAX_VALUE;
    long maxSegmentBytes = Long.MAX_VALUE;
    long cleanedStreamId = -1;
    WriteBudget budget = new WriteBudget(100);
    CompactionPlanner planner = new CompactionPlanner(SHAPE, metadata, budget, id -> false);
    private final long[] endOffsets;
    private long nextObjectId = 1;
    private long nowMs;

    PlannedBroker(int partitions) {
        endOffsets = new long[partitions];
        IntStream.range(0, partitions).forEach(stream -> metadata.createStream(stream, BROKER, 1));
        refresh();
    }

    /** A stream with 0 bytes is not in the upload. */
    void upload(IntToLongFunction sizeBytes) {
        nowMs += UPLOAD_INTERVAL_MS;
        List<SegmentCommit> bundle = new ArrayList<>();
        long bundleId = nextObjectId++;
        for (int stream = 0; stream < endOffsets.length; stream++) {
            long bytes = sizeBytes.applyAsLong(stream);
            if (bytes > 0) {
                long id = bytes >= SHAPE.ownObjectBytes() ? nextObjectId++ : bundleId;
                long start = endOffsets[stream];
                endOffsets[stream] += 10;
                SegmentCommit segment =
                        new SegmentCommit(new StreamSegment(stream, start, start + 10, id, bytes, nowMs, nowMs), 1);
                if (id == bundleId) {
                    bundle.add(segment);
                } else {
                    commit(id, List.of(segment));
                }
            }
        }
        commit(bundleId, bundle);
    }

    private void commit(long objectId, List<SegmentCommit> segments) {
        long bytes =
                segments.stream().mapToLong(each -> each.segment().sizeBytes()).sum();
        assertThat(metadata.commitObject(new ObjectCommit(objectId, bytes, BROKER, 1, segments)))
                .isCompletedWithValue(Set.of());
    }

    void restart() {
        budget = new WriteBudget(100);
        planner = new CompactionPlanner(SHAPE, metadata, budget, id -> false);
        refresh();
    }

    void refresh() {
        planner.refresh(metadata.led(BROKER).stream()
                .map(led -> new LedStream(
                        led.streamId(),
                        led.startOffset(),
                        led.endOffset(),
                        maxSpanMs,
                        maxSegmentBytes,
                        () -> led.streamId() == cleanedStreamId))
                .toList());
    }

    /** One round, and all jobs that follow from it. */
    List<Rewrite> compact() {
        refresh();
        List<Rewrite> done = new ArrayList<>();
        for (var job = planner.next(); job.isPresent(); job = planner.next()) {
            Rewrite rewrite = job.get().rewrite();
            assertThat(budget.trySpend(rewrite.sizeBytes())).isTrue();
            replace(rewrite);
            planner.committed(job.get(), Set.of());
            done.add(rewrite);
        }
        return done;
    }

    List<Rewrite> reclaim() {
        Map<Long, Long> used = planner.usedBytesByObject();
        planner.reclaim(metadata.objects(-1, Integer.MAX_VALUE).stream()
                .filter(object -> used.getOrDefault(object.objectId(), Long.MAX_VALUE) < object.sizeBytes() / 2)
                .map(LiveObject::objectId)
                .collect(Collectors.toSet()));
        return compact();
    }

    void replace(Rewrite rewrite) {
        long objectId = nextObjectId++;
        List<StreamSegment> merged = rewrite.groups().stream()
                .map(group -> new StreamSegment(
                        group.streamId(),
                        group.startOffset(),
                        group.endOffset(),
                        objectId,
                        group.sizeBytes(),
                        group.inputs().get(0).minTimestampMs(),
                        group.inputs().get(group.inputs().size() - 1).maxTimestampMs()))
                .toList();
        var object = new SegmentReplacement.NewObject(objectId, rewrite.sizeBytes());
        assertThat(metadata.replace(new SegmentReplacement(BROKER, 1, List.of(object), rewrite.inputs(), merged)))
                .isCompletedWithValue(Set.of());
    }

    List<StreamSegment> manifest(int stream) {
        return metadata.segments(stream, 0, Integer.MAX_VALUE);
    }

    long segmentCount() {
        return IntStream.range(0, endOffsets.length)
                .mapToLong(stream -> manifest(stream).size())
                .sum();
    }

    long liveBytes() {
        return IntStream.range(0, endOffsets.length)
                .mapToObj(this::manifest)
                .flatMap(List::stream)
                .mapToLong(StreamSegment::sizeBytes)
                .sum();
    }

    long storedBytes() {
        return metadata.objects(-1, Integer.MAX_VALUE).stream()
                .mapToLong(LiveObject::sizeBytes)
                .sum();
    }

    void assertManifestsAreContiguous() {
        for (int stream = 0; stream < endOffsets.length; stream++) {
            long next = 0;
            for (StreamSegment segment : manifest(stream)) {
                assertThat(segment.startOffset()).isEqualTo(next);
                next = segment.endOffset();
            }
            assertThat(next).isEqualTo(endOffsets[stream]);
        }
    }
}
