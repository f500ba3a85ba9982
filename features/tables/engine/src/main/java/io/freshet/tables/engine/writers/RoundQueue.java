// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs rounds by their deadlines, a few at a time. A round that does not end after its {@link TimeSlice}, because it is blocked or busy with one
 * record, keeps its thread but loses its slot. Slots that no round needs are lent to tasks. A table has at most one
 * round in a queue. Thread-safe.
 */
public final class RoundQueue {
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(35);

    /** A long round is asked to end only when another one waits, and needs time to commit. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private final Executor threads;
    private final int slots;
    private final int maxThreads;
    private final Clock clock;
    private final Queue<Entry> waiting = new PriorityQueue<>(
            Comparator.<Entry>comparingLong(entry -> entry.deadlineNanos).thenComparingLong(entry -> entry.sequence));
    private final Set<Entry> inSlots = new HashSet<>();
    private final long createdNanos;
    private long addedCount;
    private int runningCount;
    private volatile long lastStartNanos;

    /** The right of one thread to convert records. */
    public interface Slot {
        /** Lets others use the slot while its round only waits. */
        void suspend();

        /** Ends a suspension at once. If the slot is in use, nothing else starts until one is free again. */
        void resume();

        /** Ends a task's use of its slot. The slot of a round is released when the round returns. */
        void release();
    }

    private final class Entry implements Slot {
        /** Null for a task. */
        final @Nullable Consumer<Slot> round;

        boolean isSuspended;

        /** When it was queued, and then when it started. */
        long sinceNanos;

        /** Relative to the creation of the queue. */
        long deadlineNanos;

        long sequence;

        Entry(@Nullable Consumer<Slot> round, long sinceNanos) {
            this.round = round;
            this.sinceNanos = sinceNanos;
        }

        @Override
        public void suspend() {
            synchronized (RoundQueue.this) {
                isSuspended |= inSlots.remove(this);
                startNext();
            }
        }

        @Override
        public void resume() {
            synchronized (RoundQueue.this) {
                if (isSuspended) {
                    isSuspended = false;
                    inSlots.add(this);
                }
            }
        }

        @Override
        public void release() {
            synchronized (RoundQueue.this) {
                isSuspended = false;
                inSlots.remove(this);
                runningCount--;
                startNext();
            }
        }
    }

    /** @param threads has {@code maxThreads} for this queue */
    public RoundQueue(Executor threads, int slots, int maxThreads, Clock clock) {
        this.threads = threads;
        this.slots = slots;
        this.maxThreads = maxThreads;
        this.clock = clock;
        createdNanos = clock.nanoTime();
        lastStartNanos = createdNanos;
    }

    /** @param delay from now to the round's deadline, which only determines its place in the queue */
    public synchronized void add(Duration delay, Consumer<Slot> round) {
        Entry entry = new Entry(round, clock.nanoTime());
        entry.deadlineNanos =
                entry.sinceNanos - createdNanos + (delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY).toNanos();
        entry.sequence = addedCount++;
        waiting.add(entry);
        startNext();
    }

    /** Whether a slot is free and no round waits. */
    public synchronized boolean canStartNow() {
        return waiting.isEmpty() && hasFreeSlot();
    }

    /** A slot for a task, if one is free and no round waits. */
    synchronized Optional<Slot> tryTake() {
        if (!canStartNow()) {
            return Optional.empty();
        }
        Entry task = new Entry(null, clock.nanoTime());
        inSlots.add(task);
        runningCount++;
        return Optional.of(task);
    }

    private boolean hasFreeSlot() {
        return inSlots.size() < slots && runningCount < maxThreads;
    }

    /** The number of slots that rounds leave to tasks. */
    synchronized int spareCount() {
        long rounds = inSlots.stream().filter(entry -> entry.round != null).count();
        return (int) Math.max(0, slots - rounds);
    }

    public synchronized int usedCount() {
        return inSlots.size();
    }

    public synchronized int waitingCount() {
        return waiting.size();
    }

    public synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** The time since a round last started. Takes no lock. */
    public long standstillNanos() {
        return clock.nanoTime() - lastStartNanos;
    }

    /** Must also be called periodically, to detect stuck rounds. */
    public synchronized void startNext() {
        long nowNanos = clock.nanoTime();
        if (!waiting.isEmpty() && nowNanos - waiting.element().sinceNanos >= GRACE_NANOS) {
            inSlots.removeIf(running -> nowNanos - running.sinceNanos >= STUCK_NANOS);
        }
        while (!waiting.isEmpty() && hasFreeSlot()) {
            Entry next = waiting.remove();
            next.sinceNanos = nowNanos;
            lastStartNanos = nowNanos;
            inSlots.add(next);
            runningCount++;
            try {
                threads.execute(() -> run(next));
            } catch (RejectedExecutionException shuttingDown) {
                waiting.clear();
            }
        }
    }

    private void run(Entry entry) {
        try {
            Objects.requireNonNull(entry.round).accept(entry);
        } finally {
            entry.release();
        }
    }
}
