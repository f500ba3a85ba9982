// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.format.ObjectFooter;
import io.freshet.storage.format.ObjectFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Moves this broker's segments out of the bundles that have fewer live segments than their footers count. The last broker to do so retires
 * the bundle. Its steps follow one another.
 */
final class PartlyDeadBundles {
    /** Bounds the manifest rows in memory. Further bundles wait for the next scan. */
    private static final int MAX_SEGMENTS_PER_SCAN = 100_000;

    /** The controller applies a commit in one step, which this keeps short. */
    private static final int MAX_SEGMENTS_PER_OBJECT = 4096;

    /** @param intactAtMs the latest time at which all its segments are known to have been live; −1 if none */
    private record Bundle(int segmentCount, long intactAtMs) {}

    private record Survivor(ErasureScope.Stream stream, StreamSegment segment) {}

    private record Due(long sinceMs, List<Survivor> survivors) {}

    private final ObjectStore store;
    private final Executor executor;
    private final ErasureScope scope;
    private final StreamRewriter rewriter;
    private final long largeBytes;
    private final Map<Long, Bundle> bundles = new HashMap<>();
    private final Map<Long, Due> due = new HashMap<>();
    private int dueSegments;

    /** @param largeBytes a segment of this size never shares its object */
    PartlyDeadBundles(CompactionParts parts, ErasureScope scope, StreamRewriter rewriter, long largeBytes) {
        this.store = parts.objectStore();
        this.executor = parts.executor();
        this.scope = scope;
        this.rewriter = rewriter;
        this.largeBytes = largeBytes;
    }

    CompletableFuture<Void> erase(ErasureScan scan) {
        Map<Long, Integer> ownSegments = new TreeMap<>();
        dueSegments = 0;
        return forEachSegment(scan, own -> ownSegments.merge(own.segment.objectId(), 1, Integer::sum))
                .thenCompose(nothing -> {
                    bundles.keySet().retainAll(ownSegments.keySet());
                    return scan.forEach(ownSegments.entrySet(), own -> check(scan, own.getKey(), own.getValue()));
                })
                .thenCompose(nothing ->
                        due.isEmpty() ? CompletableFuture.completedFuture(null) : forEachSegment(scan, this::collect))
                .thenCompose(nothing -> scan.forEach(due.values(), bundle -> rewrite(scan, bundle)))
                .whenComplete((nothing, error) -> due.clear());
    }

    private CompletableFuture<Void> forEachSegment(ErasureScan scan, Consumer<Survivor> visitor) {
        return scan.forEach(scope.streams(), stream -> visitFrom(stream, stream.startOffset(), visitor));
    }

    private CompletableFuture<Void> visitFrom(ErasureScope.Stream stream, long offset, Consumer<Survivor> visitor) {
        return stream.pages()
                .apply(offset)
                .thenComposeAsync(
                        page -> {
                            page.stream()
                                    .filter(segment -> segment.sizeBytes() < largeBytes)
                                    .forEach(segment -> visitor.accept(new Survivor(stream, segment)));
                            return page.isEmpty()
                                    ? CompletableFuture.completedFuture(null)
                                    : visitFrom(
                                            stream, page.get(page.size() - 1).endOffset(), visitor);
                        },
                        executor);
    }

    private CompletableFuture<Void> check(ErasureScan scan, long objectId, int ownSegments) {
        return bundle(objectId)
                .thenCompose(bundle -> (ownSegments == bundle.segmentCount
                                ? CompletableFuture.completedFuture(ownSegments)
                                : scope.liveSegments(objectId))
                        .thenCompose(live -> {
                            if (live >= bundle.segmentCount) {
                                bundles.put(objectId, new Bundle(bundle.segmentCount, scan.startMs()));
                                return CompletableFuture.completedFuture(null);
                            }
                            return (bundle.intactAtMs < 0
                                            ? scan.writtenAtMs(objectId)
                                            : CompletableFuture.completedFuture(bundle.intactAtMs))
                                    .thenAccept(sinceMs -> {
                                        bundles.put(objectId, new Bundle(bundle.segmentCount, sinceMs));
                                        plan(scan, objectId, ownSegments, sinceMs);
                                    });
                        }));
    }

    /** Costs one GET for each object that this process has not seen before. */
    private CompletableFuture<Bundle> bundle(long objectId) {
        Bundle known = bundles.get(objectId);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        ByteBuffer end = ByteBuffer.allocate(ObjectFormat.FOOTER_BYTES);
        return store.readEnd(ObjectKeys.dataKey(objectId), end)
                .thenApply(sizeBytes -> new Bundle(
                        ObjectFooter.decode(objectId, sizeBytes, end.flip()).segmentCount(), -1));
    }

    private void plan(ErasureScan scan, long objectId, int ownSegments, long sinceMs) {
        if (scan.isDue(sinceMs) && dueSegments < MAX_SEGMENTS_PER_SCAN) {
            dueSegments += ownSegments;
            due.put(objectId, new Due(sinceMs, new ArrayList<>()));
        } else {
            scan.remains(sinceMs);
        }
    }

    private void collect(Survivor survivor) {
        Due bundle = due.get(survivor.segment.objectId());
        if (bundle != null) {
            bundle.survivors.add(survivor);
        }
    }

    /** A commit takes one run of segments from each stream. The next scan finds what is left. */
    private CompletableFuture<Void> rewrite(ErasureScan scan, Due bundle) {
        Map<Long, SegmentGroup> groups = new TreeMap<>();
        bundle.survivors.stream()
                .filter(survivor -> !survivor.stream.isBeingCleaned().getAsBoolean())
                .limit(MAX_SEGMENTS_PER_OBJECT)
                .forEach(survivor ->
                        groups.putIfAbsent(survivor.stream.streamId(), new SegmentGroup(List.of(survivor.segment))));
        return (groups.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : rewriter.rewrite(new Rewrite(List.copyOf(groups.values())), BatchTransform.UNCHANGED))
                .thenAccept(isReplaced -> {
                    if (!isReplaced || groups.size() < bundle.survivors.size()) {
                        scan.remains(bundle.sinceMs);
                    }
                });
    }
}
