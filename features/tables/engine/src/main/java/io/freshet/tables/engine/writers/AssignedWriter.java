// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.writers.TaskMessages.Poll;
import io.freshet.tables.engine.writers.TaskMessages.Request;
import io.freshet.tables.engine.writers.TaskMessages.Response;
import io.freshet.tables.engine.writers.TaskMessages.Start;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One reserved slot of a broker, as the committer sees it. It has at most one request in flight. Thread-safe; no call blocks. */
final class AssignedWriter implements Writers.Writer {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final WriterBrokers brokers;
    private final AvoidedBrokers avoided;
    private final Reservation reservation;
    private final Set<Integer> partitions;
    private final StringBuilder received = new StringBuilder();
    private @Nullable WriteTask task;
    private boolean isAccepted;
    private boolean isRetry;
    private @Nullable CompletableFuture<Response> inFlight;
    private long nextNanos;
    private boolean isFinishing;
    private @Nullable WriteResult result;
    private @Nullable FreshetException failure;
    private boolean isCancelled;

    record Reservation(int brokerId, String ticket) {}

    AssignedWriter(WriterBrokers brokers, AvoidedBrokers avoided, Reservation reservation, Set<Integer> partitions) {
        this.brokers = brokers;
        this.avoided = avoided;
        this.reservation = reservation;
        this.partitions = Set.copyOf(partitions);
    }

    @Override
    public Set<Integer> partitions() {
        return partitions;
    }

    @Override
    public String idSuffix() {
        return "-b" + reservation.brokerId;
    }

    @Override
    public synchronized void start(WriteTask started) {
        task = started;
        send(started);
    }

    private void send(WriteTask started) {
        Request request = isAccepted
                ? Request.of(new Poll(reservation.ticket, isFinishing, received.length()))
                : Request.of(new Start(reservation.ticket, started));
        nextNanos = nowNanos() + (reservation.brokerId == brokers.self() ? 0 : POLL_NANOS);
        inFlight = brokers.send(reservation.brokerId, request);
    }

    @Override
    public synchronized Optional<WriteResult> poll() {
        receive();
        if (task != null && !hasEnded() && inFlight == null && nowNanos() - nextNanos >= 0) {
            send(task);
            receive();
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.ofNullable(result);
    }

    private void receive() {
        CompletableFuture<Response> response = inFlight;
        if (response == null || !response.isDone()) {
            return;
        }
        inFlight = null;
        try {
            accept(response.join());
        } catch (CompletionException | FreshetException e) {
            FreshetException error = FreshetException.of(e);
            // A lost connection is retried once.
            isRetry = !isRetry && error.kind() == ErrorKind.INDETERMINATE;
            if (!isRetry) {
                avoided.failed(reservation.brokerId, String.valueOf(error.getMessage()));
                failure = new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "A table writer on broker " + reservation.brokerId + " failed: " + error.getMessage());
            }
        }
    }

    private void accept(Response response) {
        isAccepted = true;
        isRetry = false;
        if (response.chunk() != null) {
            received.append(response.chunk());
            nextNanos = nowNanos();
            if (received.length() >= response.length()) {
                result = TaskMessages.decode(received.toString(), WriteResult.class);
                avoided.succeeded(reservation.brokerId);
            }
        }
    }

    @Override
    public synchronized void finish() {
        if (!isFinishing) {
            isFinishing = true;
            nextNanos = nowNanos();
        }
    }

    @Override
    public synchronized void cancel() {
        if (isCancelled) {
            return;
        }
        isCancelled = true;
        inFlight = null;
        brokers.cancel(reservation.brokerId, reservation.ticket);
    }

    /** A writer that is dropped without a result has failed or is too slow. */
    synchronized void dropped(String reason) {
        if (result == null) {
            avoided.failed(reservation.brokerId, reason);
        }
    }

    synchronized boolean hasEnded() {
        return result != null || failure != null || isCancelled;
    }

    synchronized boolean hasResult() {
        return result != null;
    }

    synchronized boolean hasFailed() {
        return failure != null;
    }

    synchronized boolean isStarted() {
        return task != null;
    }

    private long nowNanos() {
        return brokers.clock().nanoTime();
    }
}
