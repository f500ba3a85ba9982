// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that wait for a state of this broker, such as a renewed lease, an open partition, a loaded coordinator or space in a WAL.
 * Each has a condition and a deadline, and whatever can end a condition calls {@link #wake}. Waiting requests stay charged to the request
 * memory, which bounds them. Thread-safe; conditions and continuations run without the lock.
 */
public final class RequestWaits {
    /** Below the shortest default timeouts of clients, such as the 6 s of kafka-go's Metadata requests. */
    public static final long MAX_WAIT_MS = 4_000;

    /** Some conditions also end by the clock, for example the wait for a lease that is not renewed. */
    static final long CLOCK_CHECK_MS = 250;

    /** The other connections of a sender can refill its line while one event loop serves it. */
    private static final int WAITS_PER_TURN = 64;

    private static final Logger LOG = LoggerFactory.getLogger(RequestWaits.class);

    private final Scheduler scheduler;
    private final AtomicLong serials = new AtomicLong();
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** By connection and by sender. Changed under this object's lock, as are the lines. */
    private final Map<String, Line> lines = new ConcurrentHashMap<>();

    /** The first wait of each line that no thread is serving, oldest first. Guarded by this object. */
    private final Map<Long, Wait> blocked = new TreeMap<>();

    /** Runs while anything is blocked. */
    private volatile Scheduler.@Nullable Cancellable clockCheck;

    /** What waits. Its methods must not block. */
    public interface Waiter {
        boolean mustWait();

        /** Called once: when the condition has ended, or at the deadline. */
        void resume(boolean isExpired);
    }

    /** Waits that resume in order. The first stays in the line until it has resumed. */
    private static final class Line {
        final ArrayDeque<Wait> waits = new ArrayDeque<>(1);
        final List<String> keys = new ArrayList<>();

        /** The last wait that was in the line when one expired. */
        long expiredSerial;
    }

    private final class Wait {
        final long serial = serials.incrementAndGet();
        final Waiter waiter;
        final Executor executor;
        final Line line;
        Scheduler.@Nullable Cancellable timer;
        volatile boolean isExpired;

        Wait(Waiter waiter, Executor executor, Line line) {
            this.waiter = waiter;
            this.executor = executor;
            this.line = line;
        }

        boolean isOver() {
            try {
                return isExpired || !waiter.mustWait();
            } catch (RuntimeException e) {
                LOG.error("Failed to check the condition of a waiting request", e);
                return true;
            }
        }
    }

    public RequestWaits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Checks the conditions again, on the scheduler's thread. The caller may hold locks. Without waiting requests, it costs one read. */
    public void wake() {
        if (clockCheck != null && isWoken.compareAndSet(false, true)) {
            scheduler.schedule(0, this::checkAll);
        }
    }

    /** Completes when {@code mustWait} is false, or after {@code maxMs}. Dependents must not block. */
    public CompletableFuture<Void> during(BooleanSupplier mustWait, long maxMs) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        add(waiter(mustWait, () -> ended.complete(null)), List.of(), Runnable::run, maxMs);
        return ended;
    }

    /**
     * Runs {@code rest} at once unless the request must wait, and otherwise on its event loop, after {@link #MAX_WAIT_MS} at the latest. A
     * request whose connection has closed is discarded instead: a commit could overwrite a later one from the client's next connection.
     */
    public void postpone(KafkaRequest request, BooleanSupplier mustWait, Runnable rest) {
        if (mustWait.getAsBoolean()) {
            add(waiter(mustWait, () -> proceed(request, rest)), List.of(), request::runOnEventLoop, MAX_WAIT_MS);
        } else {
            rest.run();
        }
    }

    private static void proceed(KafkaRequest request, Runnable rest) {
        if (request.isDisconnected()) {
            request.disconnect("the client left while its request was waiting");
            return;
        }
        try {
            rest.run();
        } catch (RuntimeException e) {
            AsyncResponses.fail(request, e);
        }
    }

    private static Waiter waiter(BooleanSupplier mustWait, Runnable rest) {
        return new Waiter() {
            @Override
            public boolean mustWait() {
                return mustWait.getAsBoolean();
            }

            @Override
            public void resume(boolean isExpired) {
                rest.run();
            }
        };
    }

    /**
     * Resumes {@code waiter} on an event loop of its sender, after the earlier waiters of its connection and of its sender. If one expires,
     * so do all that are behind it at that time.
     *
     * @param sender identifies requests that also keep their order across connections; otherwise the connection's ID
     * @return checks only this waiter again, and may resume it on the calling thread
     */
    public Runnable enqueue(KafkaRequest request, String sender, long maxMs, Waiter waiter) {
        Wait wait = add(waiter, List.of(request.connectionId(), sender), request::runOnEventLoop, maxMs);
        return () -> check(wait);
    }

    /** Whether a request of this connection or sender would overtake one that was {@linkplain #enqueue enqueued}. Takes no lock. */
    public boolean isQueued(String key) {
        return lines.containsKey(key);
    }

    /** Takes no lock. */
    public boolean isAnyQueued() {
        return !lines.isEmpty();
    }

    /** @param keys the connection first; empty for a wait without an order */
    private Wait add(Waiter waiter, List<String> keys, Executor executor, long maxMs) {
        Wait wait;
        boolean isFirst;
        synchronized (this) {
            Line line = lineOf(keys);
            wait = new Wait(waiter, executor, line);
            wait.timer = scheduler.schedule(maxMs, () -> {
                wait.isExpired = true;
                check(wait);
            });
            isFirst = line.waits.isEmpty();
            line.waits.add(wait);
        }
        if (isFirst) {
            block(wait);
        }
        return wait;
    }

    private Line lineOf(List<String> keys) {
        Line line = keys.stream()
                .filter(lines::containsKey)
                .findFirst()
                .map(lines::get)
                .orElseGet(Line::new);
        for (String key : keys) {
            if (lines.putIfAbsent(key, line) == null) {
                line.keys.add(key);
            }
        }
        return line;
    }

    /** The check follows the registration, so that no event is missed. */
    private void block(Wait wait) {
        synchronized (this) {
            blocked.put(wait.serial, wait);
            if (clockCheck == null) {
                clockCheck = scheduler.scheduleRepeatedly(CLOCK_CHECK_MS, this::wake);
            }
        }
        check(wait);
    }

    /** Returns false if another thread serves the line, or an earlier wait is first in it. */
    private synchronized boolean unblock(Wait wait) {
        boolean wasBlocked = blocked.remove(wait.serial) != null;
        Scheduler.Cancellable running = clockCheck;
        if (blocked.isEmpty() && running != null) {
            running.cancel();
            clockCheck = null;
        }
        return wasBlocked;
    }

    private void checkAll() {
        isWoken.set(false);
        List<Wait> all;
        synchronized (this) {
            all = List.copyOf(blocked.values());
        }
        all.forEach(this::check);
    }

    private void check(Wait wait) {
        if (wait.isOver() && unblock(wait)) {
            wait.executor.execute(() -> serve(wait));
        }
    }

    /** The conditions are checked again here, because the requests that resume first can fill a WAL. */
    private void serve(Wait first) {
        int served = 0;
        for (Wait wait = first; wait != null; wait = resume(wait)) {
            if (served++ == WAITS_PER_TURN) {
                Wait next = wait;
                scheduler.schedule(0, () -> block(next));
                return;
            }
            if (!wait.isOver()) {
                block(wait);
                return;
            }
        }
    }

    /** Returns the next wait of the line. */
    private @Nullable Wait resume(Wait wait) {
        boolean isExpired = wait.isExpired;
        if (isExpired) {
            expireLater(wait);
        }
        try {
            wait.waiter.resume(isExpired);
        } catch (RuntimeException | Error e) {
            LOG.error("Failed to resume a waiting request", e);
        }
        return remove(wait);
    }

    private synchronized void expireLater(Wait expired) {
        Line line = expired.line;
        if (expired.serial > line.expiredSerial) {
            line.expiredSerial = line.waits.getLast().serial;
            line.waits.forEach(later -> later.isExpired = true);
        }
    }

    private synchronized @Nullable Wait remove(Wait wait) {
        if (wait.timer != null) {
            wait.timer.cancel();
        }
        Line line = wait.line;
        line.waits.remove();
        if (line.waits.isEmpty()) {
            line.keys.forEach(lines::remove);
        }
        return line.waits.peek();
    }
}
