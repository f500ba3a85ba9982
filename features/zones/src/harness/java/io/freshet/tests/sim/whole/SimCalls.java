// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.tests.sim.CountedBytes;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One registration's {@link BrokerCalls} on the simulated network. Like TCP, a connection retransmits lost messages and delivers them in
 * order. Connections are reset and time out, and their requests may arrive afterwards, or twice.
 */
final class SimCalls implements BrokerCalls {
    private static final long TIMEOUT_MS = 10_000;
    private static final long RETRANSMIT_MS = 300;

    private final WholeCluster cluster;
    private final QuorumWorld world;
    private final NodeRun run;
    private final SimRandom random;
    private final Tap tap;
    private final Map<Subject, Handler> handlers = new EnumMap<>(Subject.class);
    private final Map<Target, Connection> connections = new LinkedHashMap<>();
    private boolean isClosed;

    /** Sees the requests and responses that this broker sends. */
    interface Tap {
        void sent(Subject subject, ByteBuffer message);
    }

    private record Target(int brokerId, Subject subject) {}

    private static final class Call {
        final ByteBuffer request;
        final CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        boolean hasArrived;
        /** Completes the result; null until the response has arrived. */
        @Nullable
        Runnable completion;

        Call(ByteBuffer request) {
            this.request = request;
        }
    }

    SimCalls(WholeCluster cluster, NodeRun run, Tap tap) {
        this.cluster = cluster;
        this.world = cluster.quorum();
        this.run = run;
        this.random = run.random().fork();
        this.tap = tap;
    }

    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    @Override
    public void serve(Subject subject, Handler handler) {
        handlers.put(subject, handler);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        if (isClosed) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.UNAVAILABLE, "The broker has stopped"));
        }
        tap.sent(subject, request);
        return connections
                .computeIfAbsent(new Target(brokerId, subject), Connection::new)
                .send(new Call(copy(request)));
    }

    /** The request is overwritten when the result completes, so that a later use is detected. */
    private CompletableFuture<ByteBuffer> handle(Subject subject, ByteBuffer request) {
        CountedBytes frame = new CountedBytes(copy(request));
        return CompletableFuture.completedFuture(frame.view())
                .thenCompose(Objects.requireNonNull(handlers.get(subject))::handle)
                .thenApply(response -> {
                    tap.sent(subject, response);
                    return copy(response);
                })
                .whenComplete((response, error) -> {
                    frame.release();
                    if (error != null && FreshetException.of(error).kind() == ErrorKind.INTERNAL) {
                        cluster.storage().ledger.violated("A " + subject + " call fails: " + error);
                    }
                });
    }

    void close() {
        isClosed = true;
        List.copyOf(connections.values()).forEach(connection -> connection.close(ErrorKind.INDETERMINATE));
    }

    private final class Connection {
        private final Target target;
        private final String what;
        private final Deque<Call> unstarted = new ArrayDeque<>();
        private final Deque<Call> inFlight = new ArrayDeque<>();
        private @Nullable SimCalls peer;
        private boolean isOpen = true;

        Connection(Target target) {
            this.target = target;
            this.what = target.subject.name();
        }

        CompletableFuture<ByteBuffer> send(Call call) {
            unstarted.add(call);
            inFlight.add(call);
            Cancellable timeout = run.process().schedule(TIMEOUT_MS, () -> close(ErrorKind.INDETERMINATE));
            call.result.whenComplete((response, error) -> timeout.cancel());
            transmit(call);
            if (random.chance(world.swarm.now(world.swarm.messageIsLost / 4))) {
                run.process().after(random.between(0, 100), "reset", () -> close(ErrorKind.INDETERMINATE));
            }
            return call.result;
        }

        private void transmit(Call call) {
            if (isOpen && !call.hasArrived) {
                world.network.requestOnce(run, target.brokerId, what, receiver -> arrive(receiver, call), this::reject);
                run.process().after(RETRANSMIT_MS, "retransmit", () -> transmit(call));
            }
        }

        private void reject() {
            if (isOpen && peer == null) {
                unstarted.clear();
            }
            close(peer == null ? ErrorKind.UNAVAILABLE : ErrorKind.INDETERMINATE);
        }

        private void arrive(NodeRun receiver, Call call) {
            ZoneBroker broker = ZoneBroker.of(cluster, receiver.id());
            SimCalls there = broker == null ? null : broker.calls();
            if (there == null || (peer != null && peer != there)) {
                world.network.respond(receiver.id(), run, "reset", this::reject);
                return;
            }
            peer = there;
            call.hasArrived = true;
            while (!unstarted.isEmpty() && unstarted.getFirst().hasArrived) {
                start(there, unstarted.removeFirst());
            }
        }

        private void start(SimCalls there, Call call) {
            if (!isOpen) {
                world.counts.add("call arrives after its failure");
            }
            there.handle(target.subject, call.request).whenComplete((response, error) -> {
                if (error == null) {
                    respond(there, call, () -> call.result.complete(response));
                } else {
                    FreshetException cause = FreshetException.of(error);
                    world.time.trace(there.run.process(), () -> what + " call from " + run.id() + " fails: " + cause);
                    respond(there, call, () -> call.result.completeExceptionally(cause));
                }
            });
            if (random.chance(world.swarm.now(world.swarm.messageIsDoubled))) {
                world.counts.add("call arrives twice");
                there.run.process().after(random.between(1, 2_000), what, () -> {
                    if (!there.isClosed) {
                        there.handle(target.subject, call.request);
                    }
                });
            }
        }

        private void respond(SimCalls there, Call call, Runnable completion) {
            if (isOpen
                    && call.completion == null
                    && !there.isClosed
                    && !run.process().isDead()) {
                world.network.respond(target.brokerId, run, what, () -> {
                    call.completion = completion;
                    while (!inFlight.isEmpty() && inFlight.getFirst().completion != null) {
                        Objects.requireNonNull(inFlight.removeFirst().completion)
                                .run();
                    }
                });
                there.run.process().after(RETRANSMIT_MS, "retransmit", () -> respond(there, call, completion));
            }
        }

        void close(ErrorKind kind) {
            if (!isOpen) {
                return;
            }
            isOpen = false;
            connections.remove(target);
            world.time.trace(run.process(), () -> "loses its connection for " + target);
            while (!inFlight.isEmpty()) {
                world.counts.add("call fails: " + kind);
                inFlight.removeFirst()
                        .result
                        .completeExceptionally(new FreshetException(kind, "No response for " + target));
            }
        }
    }
}
