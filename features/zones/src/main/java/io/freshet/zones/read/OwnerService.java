// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.zones.calls.BrokerCalls;
import io.freshet.zones.calls.BrokerCalls.Subject;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/** Reports to the zone readers of other brokers where the records of this broker's partitions are. Thread-safe; never blocks. */
public final class OwnerService implements AutoCloseable {
    /** Below the timeout of a call, which would fail all other calls on the connection. */
    private static final int LOCATE_TIMEOUT_MS = 5_000;

    private final Parts parts;
    private final Steps steps;
    /** One per reader. Guarded by {@link #steps}. */
    private final Map<Integer, OwnerSession> sessions = new LinkedHashMap<>();

    private long sessionCount;
    private boolean isClosed;

    /**
     * The collaborators.
     *
     * @param logs the partition, if it is open on this broker with that topic ID and leader epoch
     * @param expectReader notifies the WAL of a lane that a broker, given by its ID, reads its slots
     * @param mayServe whether this broker may serve all of its partitions
     * @param holdsLease whether it does so under its lease, and not under the extension of it
     */
    public record Parts(
            long brokerEpoch,
            BrokerCalls calls,
            Function<PartitionKey, Optional<OwnedLog>> logs,
            ObjIntConsumer<String> expectReader,
            BooleanSupplier mayServe,
            BooleanSupplier holdsLease,
            Clock clock,
            Scheduler scheduler,
            Executor executor) {}

    public OwnerService(Parts parts) {
        this.parts = parts;
        this.steps = new Steps(parts.executor(), parts.scheduler());
        parts.calls().serve(Subject.WATCH, message -> serve(message, WatchRequest::decode, this::watch));
        parts.calls().serve(Subject.LOCATE, message -> serve(message, LocateRequest::decode, this::locate));
    }

    private <R> CompletableFuture<ByteBuffer> serve(
            ByteBuffer message, Function<ByteBuffer, R> decoder, Function<R, CompletableFuture<ByteBuffer>> handler) {
        return CompletableFuture.completedFuture(message)
                .thenApply(decoder)
                .thenComposeAsync(handler, steps)
                .thenApply(response -> {
                    // Checked last, so that the response contains only what was true under the lease.
                    if (!parts.mayServe().getAsBoolean()) {
                        throw noLease();
                    }
                    return response;
                });
    }

    private CompletableFuture<ByteBuffer> watch(WatchRequest request) {
        int readerId = request.readerId();
        if (!request.session().equals(SessionId.NONE) || isClosed) {
            return session(readerId, request.session()).poll(request);
        }
        OwnerSession previous = sessions.get(readerId);
        if (previous != null) {
            previous.close();
        }
        OwnerSession session = new OwnerSession(
                new SessionId(parts.brokerEpoch(), ++sessionCount),
                readerId,
                parts,
                steps,
                () -> sessions.remove(readerId));
        sessions.put(readerId, session);
        return session.poll(request);
    }

    private CompletableFuture<ByteBuffer> locate(LocateRequest request) {
        CompletableFuture<ByteBuffer> response = session(request.readerId(), request.session())
                .locate(request)
                .thenApply(located -> {
                    // The consumer may have read further from the next leader, and must not reset its position.
                    if (isAhead(request.query(), located) && !parts.holdsLease().getAsBoolean()) {
                        throw noLease();
                    }
                    return located.encode();
                });
        return steps.within(LOCATE_TIMEOUT_MS, "The leader's read from the object store", response, late -> {});
    }

    private static boolean isAhead(LocateRequest.Query query, LocateResponse response) {
        return response instanceof LocateResponse.Diverged
                || (response instanceof LocateResponse.OutOfRange range && query.offset() >= range.logStartOffset());
    }

    private static FreshetException noLease() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "The leader has lost contact with the controller; retry");
    }

    private OwnerSession session(int readerId, SessionId id) {
        OwnerSession session = sessions.get(readerId);
        if (session == null || !session.id().equals(id)) {
            throw OwnerSession.ended();
        }
        return session;
    }

    @Override
    public void close() {
        synchronized (steps) {
            isClosed = true;
            List.copyOf(sessions.values()).forEach(OwnerSession::close);
        }
    }
}
