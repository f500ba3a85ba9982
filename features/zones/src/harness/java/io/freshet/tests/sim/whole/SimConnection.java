// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/** A client's connection to one registration of a broker. Requests and responses keep their order until it breaks or times out. */
final class SimConnection {
    private static final long TIMEOUT_MS = 8_000;

    private final World world;
    private final SimRandom random;
    private final ZoneBroker broker;
    private final SimProcess process;
    private final String zone;
    private final String id;
    private final Executor toBroker;
    private final Deque<Exchange> inFlight = new ArrayDeque<>();
    private final CompletableFuture<Void> closedAtBroker = new CompletableFuture<>();
    private boolean isOpen = true;

    private static final class Exchange {
        final Consumer<@Nullable AbstractResponse> onEnd;
        final Cancellable timeout;

        @Nullable
        AbstractResponse response;

        Exchange(Consumer<@Nullable AbstractResponse> onEnd, Cancellable timeout) {
            this.onEnd = onEnd;
            this.timeout = timeout;
        }
    }

    /** @param zone the client's zone; empty if it is unknown */
    SimConnection(World world, SimRandom random, ZoneBroker broker, String zone) {
        this.world = world;
        this.random = random;
        this.broker = broker;
        this.process = broker.process();
        this.zone = zone;
        this.id = "connection-" + Long.toHexString(random.nextLong());
        this.toBroker = process.thread("client request");
    }

    String id() {
        return id;
    }

    String zone() {
        return zone;
    }

    ZoneBroker broker() {
        return broker;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** @param onEnd receives the response, or null if the connection has closed; never called before this method returns */
    void send(AbstractRequest sent, Consumer<@Nullable AbstractResponse> onEnd) {
        Exchange exchange = new Exchange(onEnd, world.process.schedule(TIMEOUT_MS, () -> close("timeout")));
        inFlight.add(exchange);
        toBroker.execute(() -> {
            if (broker.isClosed()) {
                close("the broker has stopped");
            } else if (!closedAtBroker.isDone()) {
                SimRequest request = new SimRequest(this, sent, process.nanoTime());
                request.response().thenAccept(response -> respond(exchange, response));
                broker.handle(request);
            }
        });
        if (process.isDead() || random.chance(world.swarm.now(world.swarm.clientMessageIsLost))) {
            world.process.after(random.between(0, 200), "connection breaks", () -> close("reset"));
        }
    }

    private void respond(Exchange exchange, AbstractResponse response) {
        if (process.isDead()) {
            return;
        }
        world.process.after(random.between(0, 3), "client response", () -> {
            exchange.response = response;
            while (isOpen && !inFlight.isEmpty() && inFlight.getFirst().response != null) {
                Exchange first = inFlight.removeFirst();
                first.timeout.cancel();
                first.onEnd.accept(first.response);
            }
        });
    }

    /** Requests that were sent before still reach the broker. */
    void close(String reason) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        world.time.trace(world.process, () -> id + " to " + process.name() + " closes: " + reason);
        toBroker.execute(() -> closedAtBroker.complete(null));
        world.process.after(0, "connection is closed", () -> {
            while (!inFlight.isEmpty()) {
                Exchange first = inFlight.removeFirst();
                first.timeout.cancel();
                first.onEnd.accept(null);
            }
        });
    }

    void whenClosed(Runnable action) {
        closedAtBroker.thenRun(action);
    }

    void check(boolean holds, String violation) {
        world.ledger.check(holds, () -> violation);
    }
}
