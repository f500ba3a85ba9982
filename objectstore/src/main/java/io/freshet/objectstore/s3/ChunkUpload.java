// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.driver.Body;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * A streaming upload of one object. Chunks are split into parts of equal size, which some stores require, and one part is sent while the
 * next is filled. A single-part object is put in one request. Steps are sequential, and sending and filling access different fields.
 */
final class ChunkUpload {
    private static final int MAX_PARTS = 10_000;

    private final PartRequests requests;
    private final ChunkSource source;
    private final Function<Body, CompletableFuture<Void>> putWhole;
    private final List<CompletedPart> parts = new ArrayList<>();
    private List<ByteBuffer> pending = new ArrayList<>();
    private long pendingBytes;
    private long sentBytes;
    private boolean isSourceEmpty;

    /** @param putWhole puts an object of one part, with retries */
    ChunkUpload(PartRequests requests, ChunkSource source, Function<Body, CompletableFuture<Void>> putWhole) {
        this.requests = requests;
        this.source = source;
        this.putWhole = putWhole;
    }

    CompletableFuture<Void> run() {
        return nextPart().thenCompose(first -> {
            if (isSourceEmpty && pendingBytes == 0) {
                return putWhole.apply(first);
            }
            return requests.begin()
                    .thenCompose(uploadId -> send(uploadId, first)
                            .thenCompose(done -> requests.complete(uploadId, parts, sentBytes))
                            .handle((done, error) -> error == null
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : requests.abort(uploadId, FreshetException.of(error)))
                            .thenCompose(outcome -> outcome));
        });
    }

    /** Sends {@code part} and fills the next meanwhile; both have ended before anything goes on or fails. */
    private CompletableFuture<Void> send(String uploadId, Body part) {
        if (parts.size() == MAX_PARTS) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID,
                    "Object '" + requests.key() + "' is larger than " + (long) MAX_PARTS * source.partBytes()
                            + " bytes; use smaller objects"));
        }
        sentBytes += part.sizeBytes();
        return requests.part(uploadId, parts.size() + 1, part)
                .thenCombine(nextPart(), (sent, next) -> {
                    parts.add(sent);
                    return next;
                })
                .thenCompose(next ->
                        next.sizeBytes() == 0 ? CompletableFuture.<Void>completedFuture(null) : send(uploadId, next));
    }

    /** The next part, which is smaller at the end. */
    private CompletableFuture<Body> nextPart() {
        if (isSourceEmpty || pendingBytes >= source.partBytes()) {
            return CompletableFuture.completedFuture(cut());
        }
        return source.next().thenCompose(chunk -> {
            long sizeBytes = ChunkSource.sizeBytes(chunk);
            isSourceEmpty = sizeBytes == 0;
            pending.addAll(chunk);
            pendingBytes += sizeBytes;
            return nextPart();
        });
    }

    private Body cut() {
        Body all = Body.of(pending);
        long sizeBytes = Math.min(source.partBytes(), pendingBytes);
        pending = new ArrayList<>(all.part(sizeBytes, pendingBytes - sizeBytes).views(Integer.MAX_VALUE));
        pendingBytes -= sizeBytes;
        return all.part(0, sizeBytes);
    }
}
