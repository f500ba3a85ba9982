// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.StreamSegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Erases the removed records of segments in which a stream starts, as after DeleteRecords. Its steps follow one another. */
final class TrimmedSegments {
    /** Up to {@code atMs}, the stream stored no records below {@code startOffset}, and none above it had been removed. */
    private record Erased(long startOffset, long atMs) {}

    private final ErasureScope scope;
    private final StreamRewriter rewriter;
    private final Map<Long, Erased> erased = new HashMap<>();

    /** The start offset of each stream at the previous scan. */
    private final Map<Long, Erased> seen = new HashMap<>();

    TrimmedSegments(ErasureScope scope, StreamRewriter rewriter) {
        this.scope = scope;
        this.rewriter = rewriter;
    }

    CompletableFuture<Void> erase(ErasureScan scan) {
        List<ErasureScope.Stream> streams = scope.streams();
        erased.keySet()
                .retainAll(streams.stream().map(ErasureScope.Stream::streamId).collect(Collectors.toSet()));
        seen.keySet().retainAll(erased.keySet());
        return scan.forEach(
                streams,
                stream -> stream.pages().apply(stream.startOffset()).thenCompose(page -> check(scan, stream, page)));
    }

    private CompletableFuture<Void> check(ErasureScan scan, ErasureScope.Stream stream, List<StreamSegment> page) {
        if (page.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Erased now = new Erased(stream.startOffset(), scan.startMs());
        Erased previous = seen.put(stream.streamId(), now);
        Erased known = erased.get(stream.streamId());
        if (page.get(0).startOffset() >= now.startOffset || (known != null && known.startOffset == now.startOffset)) {
            erased.put(stream.streamId(), now);
            return CompletableFuture.completedFuture(null);
        }
        StreamSegment first = page.get(0);
        Erased latest = previous != null && previous.startOffset <= first.startOffset() ? previous : known;
        return (latest != null ? CompletableFuture.completedFuture(latest.atMs) : scan.writtenAtMs(first.objectId()))
                .thenCompose(sinceMs -> {
                    erased.put(stream.streamId(), new Erased(first.startOffset(), sinceMs));
                    boolean rewrites =
                            scan.isDue(sinceMs) && !stream.isBeingCleaned().getAsBoolean();
                    return (rewrites
                                    ? rewrite(first, scope.trimTo(now.startOffset))
                                    : CompletableFuture.completedFuture(false))
                            .thenAccept(isErased -> {
                                if (isErased) {
                                    erased.put(stream.streamId(), now);
                                } else {
                                    scan.remains(sinceMs);
                                }
                            });
                });
    }

    /** The manifest does not show whether an earlier leader has done this, but the first block does. */
    private CompletableFuture<Boolean> rewrite(StreamSegment first, BatchTransform trim) {
        AtomicBoolean changes = new AtomicBoolean();
        return rewriter.scan(List.of(first), batches -> {
                    changes.set(!trim.apply(batches).equals(batches));
                    return false;
                })
                .thenCompose(nothing -> changes.get()
                        ? rewriter.rewrite(List.of(first), trim)
                        : CompletableFuture.completedFuture(true));
    }
}
