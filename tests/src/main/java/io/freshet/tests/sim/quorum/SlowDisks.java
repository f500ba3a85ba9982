// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.tests.sim.SimRandom;

/** Slows down the disks of metadata logs for a while, mostly the leader's. What is drawn here does not disturb the course of other runs. */
final class SlowDisks {
    private static final long SALT = 0x736c6f774469736bL;
    private static final long TICK_MS = 500;

    private final QuorumWorld world;
    private final SimRandom random;

    SlowDisks(QuorumWorld world, long seed) {
        this.world = world;
        this.random = new SimRandom(seed ^ SALT);
    }

    void start() {
        world.process.after(TICK_MS, "slow disks", this::tick);
    }

    private void tick() {
        if (world.swarm.isHealed()) {
            world.nodes.forEach(node -> node.setSyncMs(0));
            return;
        }
        SimNode any = world.nodes.get(random.below(world.nodes.size()));
        if (random.chance(world.swarm.now(0.1))) {
            SimNode slow = world.runs().stream()
                    .filter(run -> run.leads() && random.chance(0.7))
                    .map(NodeRun::node)
                    .findFirst()
                    .orElse(any);
            world.counts.add("metadata disk is slow");
            slow.setSyncMs(random.between(80, random.chance(0.7) ? 1_000 : 4_000));
            world.process.after(random.between(1_000, 10_000), "disk recovers", () -> slow.setSyncMs(0));
        }
        start();
    }
}
