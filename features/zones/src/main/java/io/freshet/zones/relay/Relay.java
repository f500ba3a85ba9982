// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.common.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The relay's end: collects messages, writes them as objects or sends them over the network, and returns the owners' results. Messages
 * of one connection for one owner are handled in the order of {@link #send}, and at most once. Thread-safe; its state is confined to a {@link Serial}.
 */
public final class Relay {
    /** A GET costs about as much as this many bytes between zones. */
    private static final int MIN_RANGE_BYTES = 20 << 10;
    /** How long a PUT or GET may take before the network replaces it. */
    private static final int FALLBACK_AFTER_MS = 2_000;
    /** How long a PUT or GET may take if nothing can replace it. */
    private static final int STRICT_TIMEOUT_MS = 10_000;

    private static final long AVOID_STORE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    private final RelayParts parts;
    private final Supplier<RelayPolicy> policy;
    private final RelayObserver observer;
    private final Serial serial;
    private final RelayPacer pacer;
    private final RelayObjects objects;
    private final LogLimiter warnings = new LogLimiter(Duration.ofSeconds(10));
    private final Map<Integer, AtomicLong> heldByOwner = new ConcurrentHashMap<>();
    private final AtomicLong heldBytes = new AtomicLong();
    private final Deque<OutgoingMessage> open = new ArrayDeque<>();
    private final Map<Integer, SendingSession> sessions = new HashMap<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private int unfinished;
    private long sessionCount;
    private Scheduler.@Nullable Cancellable timer;
    private long timerDueNs;
    private long avoidsStoreUntilNs;
    private boolean isStopping;

    public Relay(RelayParts parts, Supplier<RelayPolicy> policy, RelayObserver observer) {
        this.parts = parts;
        this.policy = policy;
        this.observer = observer;
        this.serial = new Serial(parts);
        this.objects = new RelayObjects(parts, serial, this::flushIfDue);
        long nowNs = parts.clock().nanoTime();
        this.pacer = new RelayPacer(nowNs);
        this.avoidsStoreUntilNs = nowNs;
    }

    /**
     * Returns the result of the owner's handler. Fails with UNAVAILABLE if the owner certainly never handles the message, and otherwise
     * with INDETERMINATE. The caller keeps its references to the message's parts.
     */
    public CompletableFuture<ByteBuffer> send(RelayConnection connection, int ownerId, RelayMessage message) {
        return send(connection, ownerId, message, CompletableFuture.completedFuture(null));
    }

    /** @param allEnded completes when the messages that share this one's memory have their results; until then, any of them keeps all of it */
    CompletableFuture<ByteBuffer> send(
            RelayConnection connection, int ownerId, RelayMessage message, CompletableFuture<Void> allEnded) {
        OutgoingMessage next = new OutgoingMessage(connection, ownerId, message, new CompletableFuture<>());
        message.retain();
        boolean isAwaited =
                connection.sent(parts.clock().nanoTime(), message, policy.get().lingerMs());
        AtomicLong ofOwner = heldFor(ownerId);
        long ownerBytes = ofOwner.getAndAdd(message.heldBytes());
        long allBytes = heldBytes.getAndAdd(message.heldBytes());
        boolean isFull = ownerBytes > parts.maxBytes() || (ownerBytes > 0 && allBytes > 4 * parts.maxBytes());
        CompletableFuture<ByteBuffer> result = next.result().whenComplete((bytes, error) -> {
            connection.finished(parts.clock().nanoTime(), message);
            message.release();
            ofOwner.addAndGet(-message.heldBytes());
            allEnded.thenRun(() -> heldBytes.addAndGet(-message.heldBytes()));
            serial.execute(this::finished);
        });
        serial.execute(() -> add(next, isFull, isAwaited));
        return result;
    }

    /** Runs {@code action} if a message has no result after a timeout. The message keeps its place in the order. */
    void ifLate(long timeoutMs, CompletableFuture<ByteBuffer> result, Runnable action) {
        Scheduler.Cancellable timeout = parts.scheduler().schedule(timeoutMs, action);
        result.whenComplete((bytes, error) -> timeout.cancel());
    }

    /** Whether the clients of an owner should pause, so that their messages are not rejected. */
    public boolean isCongested(int ownerId) {
        return heldFor(ownerId).get() > parts.maxBytes() / 2 || heldBytes.get() > 2 * parts.maxBytes();
    }

    /** The memory that messages without a result keep alive. */
    public long heldBytes() {
        return heldBytes.get();
    }

    /** Rejects further messages. Completes when the earlier ones have their results and their objects are deleted. */
    public CompletableFuture<Void> stop() {
        serial.execute(() -> {
            isStopping = true;
            flushIfDue();
        });
        return drained.thenComposeAsync(none -> objects.deleteUsed(), serial);
    }

    private AtomicLong heldFor(int ownerId) {
        return heldByOwner.computeIfAbsent(ownerId, id -> new AtomicLong());
    }

    private void add(OutgoingMessage next, boolean isFull, boolean isAwaited) {
        unfinished++;
        if (isStopping) {
            next.fail(ErrorKind.UNAVAILABLE, "this broker is shutting down");
        } else if (isFull) {
            String reason = "too many records are already waiting for it";
            failed(RelayObserver.Failure.FULL, next.ownerId(), reason);
            // Earlier messages that are still being collected fail too, which keeps the order.
            next.fail(ErrorKind.UNAVAILABLE, reason);
        } else if (isAwaited
                && !policy.get().isStrict()
                && next.sizeBytes() < MIN_RANGE_BYTES
                && !next.connection().isBroken()) {
            // The network costs less for it than an earlier object would.
            sessionWith(next.ownerId()).add(new Delivery(List.of(next)));
        } else {
            open.add(next);
            pacer.added(parts.clock().nanoTime(), Integer.BYTES + next.sizeBytes());
            flushIfDue();
        }
    }

    private void finished() {
        unfinished--;
        flushIfDue();
    }

    private void flushIfDue() {
        if (isStopping && unfinished == 0) {
            drained.complete(null);
        }
        while (!open.isEmpty()) {
            RelayPolicy current = policy.get();
            long nowNs = parts.clock().nanoTime();
            boolean mayStore = current.isStrict() || nowNs - avoidsStoreUntilNs >= 0;
            int lingerMs = mayStore && !isStopping ? current.lingerMs() : 0;
            long dueNs = pacer.dueNs(lingerMs, current.isStrict(), unfinished == open.size());
            if (dueNs - nowNs > 0) {
                wakeAt(dueNs, nowNs);
                return;
            }
            if (mayStore && objects.isBusy()) {
                return;
            }
            flush(takeBatch(nowNs, current.lingerMs()), current.isStrict(), mayStore);
        }
    }

    private void wakeAt(long dueNs, long nowNs) {
        if (timer != null && timerDueNs - nowNs > 0 && timerDueNs - dueNs <= 0) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerDueNs = dueNs;
        timer = serial.after(TimeUnit.NANOSECONDS.toMillis(dueNs - nowNs - 1) + 1, () -> {
            timerDueNs = parts.clock().nanoTime();
            flushIfDue();
        });
    }

    private List<Delivery> takeBatch(long nowNs, int lingerMs) {
        Map<Integer, List<OutgoingMessage>> byOwner = new TreeMap<>();
        long sizeBytes = 0;
        while (!open.isEmpty() && sizeBytes < RelayPacer.FULL_OBJECT_BYTES) {
            OutgoingMessage next = open.remove();
            sizeBytes += Integer.BYTES + next.sizeBytes();
            if (next.connection().hasFailed(next.ownerId())) {
                next.fail(ErrorKind.UNAVAILABLE, "another request of the connection failed");
            } else {
                byOwner.computeIfAbsent(next.ownerId(), id -> new ArrayList<>()).add(next);
            }
        }
        pacer.closed(nowNs, sizeBytes, lingerMs);
        return byOwner.values().stream().map(Delivery::new).toList();
    }

    private void flush(List<Delivery> deliveries, boolean isStrict, boolean mayStore) {
        List<Delivery> stored = deliveries.stream()
                .filter(delivery -> isStrict || (mayStore && delivery.sizeBytes >= MIN_RANGE_BYTES))
                .toList();
        long storedBytes = stored.stream().mapToLong(next -> next.sizeBytes).sum();
        if (storedBytes >= (isStrict ? 1 : RelayPacer.MIN_OBJECT_BYTES)) {
            int timeoutMs = isStrict ? STRICT_TIMEOUT_MS : FALLBACK_AFTER_MS;
            stored.forEach(delivery -> delivery.isWriting = true);
            serial.within(timeoutMs, objects.write(stored, timeoutMs), (done, error) -> written(stored, error));
        }
        deliveries.forEach(delivery -> sessionWith(delivery.ownerId()).add(delivery));
    }

    private void written(List<Delivery> deliveries, @Nullable Throwable error) {
        if (error == null) {
            observer.objectWritten();
        } else {
            failed(
                    RelayObserver.Failure.PUT,
                    deliveries.get(0).ownerId(),
                    FreshetException.unwrap(error).toString());
        }
        deliveries.forEach(delivery -> sessionWith(delivery.ownerId()).written(delivery, error == null));
        flushIfDue();
    }

    private SendingSession sessionWith(int ownerId) {
        SendingSession session = sessions.get(ownerId);
        if (session == null || session.isOver()) {
            session = new SendingSession(
                    new SendingSession.Host(parts, serial, policy, observer, (kind, why) -> failed(kind, ownerId, why)),
                    ownerId,
                    new RelayCall.Session(parts.brokerId(), parts.brokerEpoch(), ++sessionCount));
            sessions.put(ownerId, session);
        }
        return session;
    }

    private void failed(RelayObserver.Failure failure, int ownerId, String reason) {
        long nowNs = parts.clock().nanoTime();
        observer.failed(failure);
        if (failure == RelayObserver.Failure.PUT || failure == RelayObserver.Failure.GET) {
            avoidsStoreUntilNs = nowNs + AVOID_STORE_NS;
        }
        if (warnings.tryAcquire(nowNs)) {
            LOG.warn("Error while relaying records to broker {} ({}): {}", ownerId, failure, reason);
        }
    }
}
