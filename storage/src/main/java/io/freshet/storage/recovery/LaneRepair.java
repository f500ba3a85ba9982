// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Clock;
import io.freshet.storage.StorageParts.WalReopener;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.StreamTails;
import io.freshet.storage.tail.WalLane;
import io.freshet.storage.upload.Uploader;
import io.freshet.wal.WriteAheadLog;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a WAL lane after a device error, without a restart. Acknowledged records are still in the tails. Failed ones were never
 * acknowledged, although the device may hold them. The steps are, in order: all in-flight appends are failed; everything that the lane made
 * durable is uploaded and committed; the WAL is replaced with an empty one, which makes the old data on the device unreachable; the failed
 * streams accept appends again. If the process dies before the WAL is replaced, the next start recovers it as usual.
 *
 * <p>{@link #check} is called several times per second by one thread at a time and does not block; the work runs on the executor.
 */
public final class LaneRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LaneRepair.class);
    private static final Backoff BACKOFF = new Backoff(250, 4_000);
    /** A lane that worked for so long after it was brought back is tried at once when it fails again. */
    private static final long STABLE_MS = 60_000;

    private final WalLane lane;
    private final StreamTails tails;
    private final Uploader uploader;
    private final Clock clock;
    private final Executor executor;
    private @Nullable FreshetException noticed;
    /** Of the lane, and of the attempts to reopen it since. */
    private int failures = 1;

    private long notBeforeNanos;
    private volatile boolean isUploading;
    private volatile boolean isReopening;
    private volatile boolean closed;
    private volatile long lastTryNanos;

    public LaneRepair(WalLane lane, StreamTails tails, Uploader uploader, Clock clock, Executor executor) {
        this.lane = lane;
        this.tails = tails;
        this.uploader = uploader;
        this.clock = clock;
        this.executor = executor;
    }

    /** Takes the next step, if the lane has failed and the step's time has come. */
    public void check() {
        FreshetException failure = lane.failure().orElse(null);
        WalReopener reopener = lane.reopener().orElse(null);
        if (failure == null || reopener == null || isReopening || closed) {
            return;
        }
        notice(failure);
        if (!lane.hasCompletedAll() || clock.nanoTime() - notBeforeNanos < 0) {
            return;
        }
        if (isNeeded()) {
            upload();
            return;
        }
        if (closed) {
            return; // closing the storage drops the tails, so the lane may only appear unused
        }
        pauseBeforeNext();
        isReopening = true;
        try {
            executor.execute(() -> reopen(reopener));
        } catch (RejectedExecutionException e) {
            isReopening = false;
            LOG.warn("The upload executor is full; recovery of WAL lane {} will be retried later", lane.displayName());
        }
    }

    private void notice(FreshetException failure) {
        if (failure.equals(noticed)) {
            return;
        }
        noticed = failure;
        long now = clock.nanoTime();
        if (now - lastTryNanos > STABLE_MS * 1_000_000) {
            failures = 1;
        }
        notBeforeNanos = now + BACKOFF.delayMs(failures) * 1_000_000;
        LOG.error(
                "WAL lane {} has failed; appends to it are rejected until its records are uploaded and"
                        + " it has recovered. {}",
                lane.displayName(),
                failure.getMessage());
    }

    private void pauseBeforeNext() {
        notBeforeNanos = clock.nanoTime() + BACKOFF.delayMs(++failures) * 1_000_000;
    }

    private boolean isNeeded() {
        for (StreamTail tail : tails.all()) {
            if (tail.firstUncommittedLsn(lane.index()) != Long.MAX_VALUE) {
                return true;
            }
        }
        return false;
    }

    private void upload() {
        if (!isUploading) {
            isUploading = true;
            uploader.uploadNow().whenComplete((nothing, error) -> isUploading = false);
        }
    }

    private void reopen(WalReopener reopener) {
        try {
            lane.wal().close();
            WriteAheadLog renewed = reopener.reopen();
            if (!lane.replace(renewed)) {
                renewed.close();
                return;
            }
            for (StreamTail tail : tails.all()) {
                tail.laneRenewed(lane);
                tails.removeIfDrained(tail);
            }
            LOG.info(
                    "WAL lane {} has recovered with an empty WAL; all records that it acknowledged are in"
                            + " the object store",
                    lane.displayName());
        } catch (RuntimeException e) {
            if (FreshetException.of(e).kind() == ErrorKind.FENCED) {
                // Each further attempt would take the lock that the new owner needs.
                close();
                LOG.error("WAL lane {} cannot recover: {}", lane.displayName(), e.getMessage());
            } else {
                LOG.warn("WAL lane {} has not recovered yet; will retry: {}", lane.displayName(), e.getMessage(), e);
            }
        } finally {
            lastTryNanos = clock.nanoTime();
            isReopening = false;
        }
    }

    /** Takes no more steps. To be called before any tail leaves memory without being committed. */
    public void close() {
        closed = true;
    }
}
