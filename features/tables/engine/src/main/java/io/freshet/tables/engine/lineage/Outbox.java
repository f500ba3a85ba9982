// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bounded queue of one receiver, and the thread that sends its events in order. Thread-safe. */
final class Outbox {
    static final int MAX_BYTES = 16 << 20;
    static final int MAX_ATTEMPTS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final Receiver receiver;
    private final Duration firstBackoff;
    private final Warnings warnings;
    private final Counter sent;
    private final Counter failures;
    private final Counter dropped;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Deque<Event> queue = new ArrayDeque<>();
    private long queuedBytes;
    private volatile boolean isAbandoned;

    /** @param kind of the receiver, for metrics */
    Outbox(String kind, Receiver receiver, Duration firstBackoff, MeterRegistry meters, Clock clock) {
        this.receiver = receiver;
        this.firstBackoff = firstBackoff;
        warnings = new Warnings(LOG, clock);
        sent = meters.counter("freshet.table.lineage.sent", "receiver", kind);
        failures = meters.counter("freshet.table.lineage.failures", "receiver", kind);
        dropped = meters.counter("freshet.table.lineage.dropped", "receiver", kind);
        thread = Threads.newThread("freshet-table-lineage-" + kind, this::sendAll);
        thread.start();
    }

    /** Does not block. A full queue drops its oldest events, because later ones supersede them. */
    synchronized void add(Event event) {
        queue.addLast(event);
        queuedBytes += event.json().length;
        while (queuedBytes > MAX_BYTES) {
            queuedBytes -= queue.removeFirst().json().length;
            dropped.increment();
            warnings.warn("Dropping lineage events because the queue for " + receiver + " is full; check the receiver");
        }
        notifyAll();
    }

    /** Null if it is closed and empty. */
    private synchronized @Nullable Event take() throws InterruptedException {
        while (queue.isEmpty() && closing.getCount() > 0) {
            wait();
        }
        Event next = isAbandoned ? null : queue.pollFirst();
        queuedBytes -= next == null ? 0 : next.json().length;
        return next;
    }

    private void sendAll() {
        Thread.currentThread().setContextClassLoader(Outbox.class.getClassLoader());
        try (receiver) {
            for (Event event = take(); event != null; event = take()) {
                (send(event) ? sent : dropped).increment();
            }
        } catch (InterruptedException e) {
            LOG.info("Discarding the lineage events that {} has not accepted before the shutdown", receiver);
        }
    }

    private boolean send(Event event) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                receiver.send(event.table(), event.json());
                return true;
            } catch (RuntimeException e) {
                FreshetException error = FreshetException.of(e);
                failures.increment();
                warnings.warn("Failed to send a lineage event to " + receiver + ": " + error.getMessage()
                        + ". Tables are not affected");
                if (!error.kind().isRetriable()
                        || attempt == MAX_ATTEMPTS
                        || closing.await(firstBackoff.toMillis() << (attempt - 1), TimeUnit.MILLISECONDS)) {
                    return false;
                }
            }
        }
    }

    /** The queued events get one more attempt each. */
    synchronized void beginClose() {
        closing.countDown();
        notifyAll();
    }

    /** Discards the events that are not sent within {@code timeout}. */
    void close(Duration timeout) {
        beginClose();
        try {
            thread.join(Math.max(1, timeout.toMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        isAbandoned = true;
        thread.interrupt();
    }
}
