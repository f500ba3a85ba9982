// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.StreamSegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** What an {@link Eraser} needs to know about its broker. */
public interface ErasureScope {
    /**
     * @param startOffset the records below it are removed irreversibly
     * @param isBeingCleaned asked before each rewrite, which would make a log compaction in progress fail
     * @param pages returns some segments from an offset on, or none at the end
     */
    record Stream(
            long streamId,
            long startOffset,
            BooleanSupplier isBeingCleaned,
            LongFunction<CompletableFuture<List<StreamSegment>>> pages) {}

    /** The streams for which this broker is responsible. */
    List<Stream> streams();

    /** The number of the object's segments that any manifest lists. */
    CompletableFuture<Integer> liveSegments(long objectId);

    /** The wall time of the cluster's latest purge; 0 if there was none. */
    long purgedAtMs();

    /** Removes the records below {@code startOffset}. */
    BatchTransform trimTo(long startOffset);
}
