// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.metadata.ListenerProbe;
import io.freshet.metadata.ListenerProbe.Result;
import io.freshet.tests.sim.SimRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The evidence on which controllers revoke sessions: closed connections and probes of listeners. In some runs it is false, because a proxy
 * drops the connections of a running broker and refuses new ones. What is drawn here does not disturb the course of other runs.
 */
final class Alarms {
    private static final long SALT = 0x616c61726d734c4cL;
    private static final long TICK_MS = 500;

    private final QuorumWorld world;
    private final SimRandom random;
    private final boolean isEnabled;
    private final double falseAlarms;
    private final Map<Integer, Long> refusingUntilNanos = new HashMap<>();

    Alarms(QuorumWorld world, long seed) {
        this.world = world;
        this.random = new SimRandom(seed ^ SALT);
        this.isEnabled = random.chance(0.7);
        this.falseAlarms = isEnabled && random.chance(0.7) ? random.nextDouble() * 0.4 : 0;
    }

    void start() {
        if (falseAlarms > 0) {
            world.process.after(TICK_MS, "alarms", this::tick);
        }
    }

    void onStart(NodeRun run) {
        if (isEnabled) {
            run.quorum().revokeSessions(broker -> probe(run, broker.id()), false);
        }
    }

    /** The kernel closes the connections of a killed process. Nothing closes those of a machine that loses power. */
    void onDeath(Member broker) {
        if (isEnabled && random.chance(0.7)) {
            disconnect(broker);
        }
    }

    private void tick() {
        if (world.swarm.isHealed()) {
            return;
        }
        NodeRun run = world.nodes.get(random.below(world.nodes.size())).run();
        Member broker = run == null ? null : run.broker();
        if (broker != null && random.chance(world.swarm.now(falseAlarms))) {
            world.counts.add("running broker refuses connections");
            refusingUntilNanos.put(broker.id(), world.time.nowNanos() + random.between(10, 1_000) * 1_000_000);
            disconnect(broker);
            if (random.chance(0.5)) {
                cutOff(broker.id());
            }
        }
        world.process.after(TICK_MS, "alarms", this::tick);
    }

    /** The broker does not learn that it was replaced, and serves clients until its lease expires. */
    private void cutOff(int brokerId) {
        world.process.after(random.between(20, 100), "cut off", () -> {
            if (world.swarm.now(1) > 0) {
                world.nodes.stream()
                        .filter(node -> node.id() != brokerId)
                        .forEach(node -> world.network.shut(node.id(), brokerId));
            }
        });
    }

    private void disconnect(Member broker) {
        for (NodeRun other : world.runs()) {
            if (other.id() != broker.id() && other.node().isVoter()) {
                world.network.respond(
                        broker.id(),
                        other,
                        "connection closed",
                        () -> other.quorum().onDisconnect(broker.id(), broker.brokerEpoch()));
            }
        }
    }

    private ListenerProbe probe(NodeRun from, int brokerId) {
        return () -> {
            CompletableFuture<Result> result = new CompletableFuture<>();
            from.process().after(random.between(1, 20), "probe", () -> result.complete(connect(brokerId)));
            return result;
        };
    }

    private Result connect(int brokerId) {
        if (random.chance(world.swarm.now(world.swarm.messageIsLost))) {
            return Result.UNKNOWN;
        }
        boolean isRefused = world.nodes.get(brokerId).run() == null
                || world.time.nowNanos() < refusingUntilNanos.getOrDefault(brokerId, 0L);
        return isRefused ? Result.REFUSED : Result.ACCEPTED;
    }
}
