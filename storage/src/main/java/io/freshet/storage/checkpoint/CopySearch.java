// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.storage.SegmentCheckpoint;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Takes a stream's checkpoint from the object store, or from a node if the store is late or fails. Thread-safe; never blocks. */
final class CopySearch implements CopyFinder.Search {
    private static final long STORE_WAIT_MS = 200;
    private static final long ROUND_MS = 500;

    private final long streamId;
    private final long endOffset;
    private final Predicate<CheckpointCopy> isValid;
    private final Consumer<CopySearch> askNodes;
    private final Scheduler scheduler;
    private final CompletableFuture<Optional<SegmentCheckpoint>> result = new CompletableFuture<>();
    private volatile @Nullable FreshetException storeFailure;

    CopySearch(
            long streamId,
            long endOffset,
            Predicate<CheckpointCopy> isValid,
            Consumer<CopySearch> askNodes,
            Scheduler scheduler) {
        this.streamId = streamId;
        this.endOffset = endOffset;
        this.isValid = isValid;
        this.askNodes = askNodes;
        this.scheduler = scheduler;
    }

    /** A lost or damaged object fails at once, so that a copy does not hide it. Other errors fail after one more round of requests. */
    CompletableFuture<Optional<SegmentCheckpoint>> run(CompletableFuture<Optional<SegmentCheckpoint>> fromStore) {
        fromStore.whenComplete((checkpoint, error) -> {
            if (error == null) {
                result.complete(checkpoint);
                return;
            }
            FreshetException cause = FreshetException.of(error);
            if (cause.kind() == ErrorKind.MISSING || cause.kind() == ErrorKind.CORRUPT) {
                result.completeExceptionally(cause);
            } else {
                storeFailure = cause;
            }
        });
        if (!isDone()) {
            scheduler.schedule(STORE_WAIT_MS, () -> round(null));
        }
        return result;
    }

    private void round(@Nullable FreshetException earlierFailure) {
        if (earlierFailure != null) {
            result.completeExceptionally(earlierFailure);
        } else if (!isDone()) {
            FreshetException failure = storeFailure;
            scheduler.schedule(ROUND_MS, () -> round(failure));
            askNodes.accept(this);
        }
    }

    @Override
    public long streamId() {
        return streamId;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public boolean isDone() {
        return result.isDone();
    }

    @Override
    public void offer(CheckpointCopy copy) {
        if (isValid.test(copy)) {
            result.complete(Optional.of(copy.checkpoint()));
        }
    }
}
