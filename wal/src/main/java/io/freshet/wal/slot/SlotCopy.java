// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The in-flight write of one slot to one store. The put is retried until the slot is stored, proves to be another process's, or is no
 * longer needed. Every put is put-if-absent of the same bytes, so a retry or a hedged request is harmless. It only makes "already exists"
 * ambiguous, which is resolved by reading the slot back. Used by the lane only.
 */
final class SlotCopy {
    /** At most 800 ms, so that writes resume soon after a second store has returned. */
    private static final int MAX_EXPRESS_BACKOFF_STEP = 4;

    private final SlotWrite slot;
    private final SlotWrite.Context context;
    private final SlotTarget target;

    private Scheduler.@Nullable Cancellable hedgeTimer;
    private int outstanding;
    private int failures;
    private long tookNs;
    private int storedUnder = SlotTarget.NOT_ADMITTED;
    private int sentUnder = SlotTarget.NOT_ADMITTED;
    private boolean isReading;
    private boolean isRetryScheduled;
    private boolean isBacklog;

    SlotCopy(SlotWrite slot, SlotWrite.Context context, SlotTarget target) {
        this.slot = slot;
        this.context = context;
        this.target = target;
    }

    void start() {
        resume();
        if (outstanding > 0 && target.latency().mayHedge()) {
            long slowMs = TimeUnit.NANOSECONDS.toMillis(target.latency().hedgeAfterNs()) + 1;
            hedgeTimer = context.retries().after(Math.max(context.minHedgeDelayMs(), slowMs), this::hedge);
        }
    }

    /** Puts the slot if this copy is needed and nothing is in progress. A substitute does not wait for a request to its predecessor. */
    void resume() {
        boolean isInProgress = isBusy() && sentUnder == target.admission();
        if (!isNeeded() || isInProgress || isRetryScheduled || slot.defers(target)) {
            return;
        }
        boolean isSkipped = target.isBacklogged() && context.targets().all().size() > 1;
        if (isSkipped || (failures > 0 && !target.mayRetry(slot.sizeBytes()))) {
            retryAfter(1);
        } else {
            put();
        }
    }

    private boolean isNeeded() {
        return slot.needsCopies() && target.isAdmitted() && !isStored();
    }

    /** Called when the lane has completed the slot's entries. In-flight requests continue, but no new ones are sent. */
    void finish() {
        if (hedgeTimer != null) {
            hedgeTimer.cancel();
            hedgeTimer = null;
        }
        if (isBusy()) {
            isBacklog = true;
            target.addBacklog(1, slot.sizeBytes());
            target.deletions().ifPresent(deletions -> deletions.busy(slot.key()));
        }
    }

    private void hedge() {
        hedgeTimer = null;
        if (isNeeded() && outstanding == 1 && !isReading && target.latency().mayHedge()) {
            target.latency().hedged();
            context.metrics().hedged();
            put();
        }
    }

    private void put() {
        outstanding++;
        context.metrics().put();
        int admission = target.admission();
        sentUnder = admission;
        long putAtNs = context.services().clock().nanoTime();
        long retryBytes = failures > 0 ? slot.sizeBytes() : 0;
        target.addRetry(retryBytes);
        // A thread switch is a large part of the time that a replica needs.
        Executor lane = target.store().isPaced() ? context.tasks() : context.tasks()::executeHere;
        slot.putTo(target.store())
                .whenComplete((outcome, error) -> lane.execute(() -> {
                    target.addRetry(-retryBytes);
                    onResponse(admission, putAtNs, outcome, error);
                }));
    }

    private void onResponse(int admission, long putAtNs, @Nullable PutOutcome outcome, @Nullable Throwable error) {
        outstanding--;
        if (error != null && FreshetException.of(error).kind() == ErrorKind.FENCED) {
            slot.fenced();
        } else if (error != null) {
            failed(FreshetException.of(error));
        } else if (outcome == PutOutcome.CREATED) {
            tookNs = context.services().clock().nanoTime() - putAtNs;
            if (target.store().isPaced()) {
                target.latency().add(tookNs);
            }
            context.metrics().putTook(tookNs);
            stored(admission);
        } else if (!isStored() && !isReading && !slot.isAbandoned()) {
            readBack();
        }
        requestEnded();
    }

    private void stored(int admission) {
        target.putEnded(null);
        if (admission == target.admission()) {
            storedUnder = admission;
            target.confirmed(slot.slot());
            slot.copyStored();
        }
        resume();
    }

    /** The key exists. The object is this slot if an earlier put came first; otherwise the WAL has been fenced. */
    private void readBack() {
        isReading = true;
        context.metrics().readBack();
        int admission = target.admission();
        slot.isHeldBy(target.store())
                .whenComplete((isOurs, error) -> context.tasks().execute(() -> {
                    isReading = false;
                    if (error != null) {
                        failed(FreshetException.of(error));
                    } else if (isOurs) {
                        stored(admission);
                    } else if (!isStored()) {
                        slot.fenced();
                    }
                    requestEnded();
                }));
    }

    private void failed(FreshetException cause) {
        if (isStored() || isBusy()) {
            return;
        }
        if (sentUnder == target.admission() || !target.isAdmitted()) {
            target.putEnded(cause);
        }
        if (isNeeded()) {
            failures++;
            slot.copyFailed(cause, failures);
            context.metrics().retried();
            retryAfter(context.targets().all().size() > 1 ? Math.min(failures, MAX_EXPRESS_BACKOFF_STEP) : failures);
        }
    }

    private void retryAfter(int attempts) {
        isRetryScheduled = true;
        context.retries().later(attempts, () -> {
            isRetryScheduled = false;
            resume();
        });
    }

    private void requestEnded() {
        if (isBacklog && !isBusy()) {
            isBacklog = false;
            target.addBacklog(-1, -slot.sizeBytes());
            target.deletions().ifPresent(deletions -> deletions.quiet(slot.key()));
            slot.releaseIfIdle();
        }
    }

    /** Whether the store holds the slot, and has not lost its contents since. */
    boolean isStored() {
        return target.isAdmitted() && storedUnder == target.admission();
    }

    /** The duration of the successful put; 0 if there was none. */
    long tookNs() {
        return tookNs;
    }

    /** Whether this copy is not expected soon. */
    boolean isFailing() {
        return !isStored() && (failures > 0 || !target.isAdmitted() || target.isBacklogged());
    }

    /** Whether a put sends the payloads, or a read-back compares what it finds with them. */
    boolean isBusy() {
        return outstanding > 0 || isReading;
    }
}
