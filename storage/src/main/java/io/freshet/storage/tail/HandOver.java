// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.tail;

import io.freshet.common.FreshetException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Submits a stream's entries to its lanes in an order that leaves no gap: all in-flight entries are in the same lane at any time. An entry
 * for another lane, and all later entries, are held until the current lane has completed its last entry. The thread that completes it
 * submits the held entries, so no thread blocks.
 *
 * <p>Fields are guarded by the stream's lock unless they are atomic or volatile. Lanes are called without the lock, because they may
 * complete an entry synchronously.
 */
final class HandOver {
    private final Object lock;
    private final ArrayDeque<TailEntry> held = new ArrayDeque<>(0);
    /** Entries that were handed over and whose completion has not returned yet. */
    private final AtomicInteger pending = new AtomicInteger();

    /** Whether anything is, or is just being taken from, {@link #held}. */
    private volatile boolean isHolding;

    /** How many of the first {@link #held} are not handed over but fail, and why. */
    private int cancelledCount;

    private @Nullable FreshetException cancelCause;
    private boolean isDraining;
    private @Nullable WalLane lane;

    HandOver(Object lock) {
        this.lock = lock;
    }

    /**
     * Whether the caller, who holds the lock and is the only one that appends, shall hand the entry over itself when it has
     * released the lock; otherwise it is held, and the caller must call {@link #drain()} then.
     */
    boolean isDirect(TailEntry entry) {
        WalLane target = entry.lane();
        if (!isHolding && (target.equals(lane) || pending.get() == 0)) {
            lane = target;
            pending.incrementAndGet();
            return true;
        }
        held.add(entry);
        isHolding = true;
        return false;
    }

    /** Whether the stream's oldest entry that is not durable has been handed over. The caller holds the lock. */
    boolean isHandedOver(TailEntry oldest) {
        return pending.get() > 0 && !oldest.equals(held.peek());
    }

    /** Called when the lane rejects an entry that was submitted directly. */
    void takenBack() {
        pending.decrementAndGet();
    }

    /** Called on the lane's thread after an entry's completion callback has returned. */
    void onResponse() {
        if (pending.decrementAndGet() == 0 && isHolding) {
            drain();
        }
    }

    /** What is held now will not be handed over but fail, in its order. The caller holds the lock and calls {@link #drain()} without it. */
    void cancelHeld(FreshetException cause) {
        cancelledCount = held.size();
        cancelCause = cause;
    }

    /** Called when the lane rejects a held entry, which then fails in order. The caller holds the lock, within {@link #drain()}. */
    void putBack(TailEntry entry, FreshetException cause) {
        pending.decrementAndGet();
        held.addFirst(entry);
        cancelHeld(cause);
    }

    /** Hands over what may be. Called without the lock; one thread at a time does it, the others go on. */
    void drain() {
        boolean isMine = false;
        while (true) {
            TailEntry next;
            FreshetException cause;
            synchronized (lock) {
                if (isDraining && !isMine) {
                    return;
                }
                next = held.peek();
                cause = cancelledCount > 0 ? cancelCause : null;
                if (next == null || mustWait(next, cause != null)) {
                    isHolding = next != null;
                    isDraining = false;
                    return;
                }
                isDraining = true;
                isMine = true;
                take(next, cause != null);
            }
            if (cause != null) {
                next.end(cause);
            } else {
                next.handOverHeld();
            }
        }
    }

    private boolean mustWait(TailEntry next, boolean isCancelled) {
        boolean follows = !isCancelled && next.lane().equals(lane);
        return !follows && pending.get() > 0;
    }

    private void take(TailEntry next, boolean isCancelled) {
        held.remove();
        if (isCancelled) {
            cancelledCount--;
        } else {
            lane = next.lane();
            pending.incrementAndGet();
        }
    }
}
