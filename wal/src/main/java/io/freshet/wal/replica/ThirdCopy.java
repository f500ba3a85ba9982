// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.wal.slot.CopyRule;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.PutLatency;
import io.freshet.wal.slot.SlotTarget;
import io.freshet.wal.slot.SlotWrite;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a slot to two replicas, and to the spare only if one of them fails or is late. A replica that the spare has overtaken becomes the
 * spare itself: until it has caught up, and for longer if that happens repeatedly. Used by the lane only.
 */
final class ThirdCopy implements CopyRule {
    private static final long MIN_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * Each slot that a retiring replica confirms postpones its release by an upload. The delay therefore grows during the retirement, until
     * it exceeds the latency of the other two replicas.
     */
    private static final long MIN_RETIRING_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long FIRST_REST_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_REST_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int PROMPT_SLOTS_TO_RECOVER = 32;
    private static final int PATIENT_SLOTS = 50;

    private final List<Disk> disks;
    private final Clock clock;
    private final LaneRetries retries;

    /** The two puts that made a slot durable. The faster one shows what the spare might achieve. */
    private final PutLatency fasterPuts = new PutLatency();

    private final PutLatency slowerPuts = new PutLatency();

    private final ArrayDeque<SlotWrite> deferred = new ArrayDeque<>();
    private @Nullable SlotTarget preferred;
    private boolean isRetiring;
    private int patientSlots;
    private long retiringSinceNs;
    private Scheduler.@Nullable Cancellable timer;

    private static final class Disk {
        private final SlotTarget target;
        private long nextRestNs;
        private long restsUntilNs;
        private int promptSlots;

        Disk(SlotTarget target, long nowNs) {
            this.target = target;
            this.restsUntilNs = nowNs;
        }
    }

    ThirdCopy(List<SlotTarget> targets, Clock clock, LaneRetries retries) {
        this.disks = targets.stream()
                .map(target -> new Disk(target, clock.nanoTime()))
                .toList();
        this.clock = clock;
        this.retries = retries;
    }

    /** @param isRetiring whether the spare is about to be released, so that it stays the spare even if another replica is slow */
    @SuppressWarnings("ReferenceEquality")
    void onDemand(SlotTarget spare, boolean isRetiring) {
        if (isRetiring != this.isRetiring || (isRetiring && spare != preferred)) {
            retiringSinceNs = clock.nanoTime();
            cancelTimer();
            if (!deferred.isEmpty()) {
                arm(MIN_DELAY_NS);
            }
        }
        this.preferred = spare;
        this.isRetiring = isRetiring;
    }

    /** Every replica receives every slot, including those in flight. */
    void always() {
        preferred = null;
        while (!deferred.isEmpty()) {
            deferred.remove().sendToAll();
        }
    }

    @Override
    public @Nullable SlotTarget spareFor(SlotWrite slot) {
        SlotTarget spare = preferred == null || hasFailure() ? null : isRetiring ? preferred : slowest(preferred);
        if (spare != null) {
            while (!deferred.isEmpty() && !deferred.element().needsCopies()) {
                deferred.remove();
            }
            deferred.add(slot);
            if (timer == null) {
                arm(delayNs());
            }
        }
        return spare;
    }

    private boolean hasFailure() {
        for (int i = 0; i < disks.size(); i++) {
            SlotTarget target = disks.get(i).target;
            if (!target.isAdmitted() || target.putFailure() != null) {
                return true;
            }
        }
        return false;
    }

    /** Null if two replicas are behind. */
    private @Nullable SlotTarget slowest(SlotTarget otherwise) {
        SlotTarget behind = null;
        SlotTarget resting = otherwise;
        long latestNs = clock.nanoTime();
        for (int i = 0; i < disks.size(); i++) {
            Disk disk = disks.get(i);
            if (disk.target.hasBacklog()) {
                if (behind != null) {
                    return null;
                }
                behind = disk.target;
            } else if (disk.restsUntilNs - latestNs > 0) {
                latestNs = disk.restsUntilNs;
                resting = disk.target;
            }
        }
        return behind != null ? behind : resting;
    }

    private long delayNs() {
        long minNs =
                isRetiring ? Math.max(MIN_RETIRING_DELAY_NS, (clock.nanoTime() - retiringSinceNs) / 2) : MIN_DELAY_NS;
        // After the spare has received a slot in vain, the next ones are late only if they are slow for their own
        // replicas.
        return Math.max(minNs, (patientSlots > 0 ? slowerPuts : fasterPuts).hedgeAfterNs());
    }

    /** One timer serves all slots, because most of them are durable before it fires. */
    private void arm(long delayNs) {
        timer = retries.briefAfter(TimeUnit.NANOSECONDS.toMillis(delayNs + 999_999), this::sendLateSlots);
    }

    private void sendLateSlots() {
        timer = null;
        while (!deferred.isEmpty()) {
            SlotWrite slot = deferred.element();
            long remainingNs = slot.sentAtNs() + delayNs() - clock.nanoTime();
            if (slot.needsCopies() && remainingNs > 0) {
                arm(remainingNs);
                return;
            }
            deferred.remove().sendToAll();
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void written(SlotWrite slot, SlotTarget spare) {
        long fasterNs = Long.MAX_VALUE;
        long slowerNs = 0;
        patientSlots = Math.max(0, patientSlots - 1);
        for (int i = 0; i < disks.size(); i++) {
            Disk disk = disks.get(i);
            if (slot.isStoredIn(i)) {
                fasterNs = Math.min(fasterNs, slot.putNs(i));
                slowerNs = Math.max(slowerNs, slot.putNs(i));
                disk.nextRestNs = ++disk.promptSlots >= PROMPT_SLOTS_TO_RECOVER ? 0 : disk.nextRestNs;
                disk.promptSlots = Math.min(disk.promptSlots, PROMPT_SLOTS_TO_RECOVER);
            } else if (disk.target == spare) {
                patientSlots = slot.defers(spare) || patientSlots > 0 ? patientSlots : PATIENT_SLOTS;
            } else if (!disk.target.hasBacklog()) {
                disk.promptSlots = 0;
                disk.restsUntilNs = clock.nanoTime() + disk.nextRestNs;
                disk.nextRestNs = Math.min(MAX_REST_NS, Math.max(FIRST_REST_NS, 2 * disk.nextRestNs));
            }
        }
        fasterPuts.add(fasterNs);
        slowerPuts.add(slowerNs);
    }

    /** Another node has taken a position. */
    void forget(int index) {
        disks.get(index).nextRestNs = 0;
        disks.get(index).restsUntilNs = clock.nanoTime();
    }

    void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
