// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.retention.RetentionGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the start offset of a copy to that of the source, but never past what is copied. Not thread-safe. */
final class LogStart {
    private static final Logger LOG = LoggerFactory.getLogger(LogStart.class);

    /** A trim can force an upload. */
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Partition log;
    private final RetentionGuard guard;
    private CompletableFuture<?> trim = CompletableFuture.completedFuture(null);
    private long nextTrimNs;
    private long sourceStartOffset;

    LogStart(Partition log, RetentionGuard guard, long nowNs) {
        this.log = log;
        this.guard = guard;
        this.nextTrimNs = nowNs;
    }

    void sourceStartsAt(long offset) {
        sourceStartOffset = offset;
    }

    long sourceStartOffset() {
        return sourceStartOffset;
    }

    /**
     * Whether copying must wait until the log is empty. The source has deleted uncopied offsets, which may have held the markers of open
     * transactions, and a partition forgets those only at a gap at its start.
     */
    boolean mustEmptyLog() {
        long endOffset = log.logEndOffset();
        return sourceStartOffset > endOffset && log.logStartOffset() < endOffset && log.lastStableOffset() < endOffset;
    }

    void follow(long nowNs) {
        long offset = Math.min(sourceStartOffset, log.highWatermark());
        if (offset <= log.logStartOffset() || !trim.isDone() || nowNs - nextTrimNs < 0) {
            return;
        }
        nextTrimNs = nowNs + INTERVAL_NS;
        long neededFrom = guard.neededFrom(log.id().topicPartition());
        // A table cannot read past a transaction that never ends, but it must get the records before it.
        long target = mustEmptyLog() && neededFrom >= log.lastStableOffset() ? offset : Math.min(offset, neededFrom);
        trim = log.copy().trim(target).exceptionally(error -> {
            LOG.debug("Failed to advance the log start offset of {} to {}; retrying", log.id(), target, error);
            return null;
        });
    }
}
