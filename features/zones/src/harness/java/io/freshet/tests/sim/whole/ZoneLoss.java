// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;

/** Switches off all machines of one zone at a time, or disconnects them from the other zones, and restores them later. */
final class ZoneLoss {
    private final QuorumWorld world;
    private final SimRandom random;
    private String lost = "";
    private boolean isOver;

    ZoneLoss(QuorumWorld world) {
        this.world = world;
        this.random = world.random.fork();
    }

    void start() {
        world.process.after(random.between(2_000, 40_000), "zone loss", this::lose);
    }

    boolean isLost(String zone) {
        return !zone.isEmpty() && zone.equals(lost);
    }

    private List<SimNode> lostNodes() {
        return world.nodes.stream()
                .filter(node -> isLost(world.rackOf(node.id())))
                .toList();
    }

    private void lose() {
        if (isOver) {
            return;
        }
        lost = world.rackOf(random.below(world.racks));
        boolean isSwitchedOff = random.chance(0.7);
        world.counts.add(isSwitchedOff ? "zone is switched off" : "zone is disconnected");
        world.time.trace(world.process, () -> "loses zone " + lost);
        lostNodes().forEach(node -> {
            if (isSwitchedOff) {
                node.setAway(true);
            } else {
                disconnect(node);
            }
        });
        world.process.after(random.between(3_000, 25_000), "zone returns", () -> {
            restore();
            start();
        });
    }

    private void disconnect(SimNode node) {
        for (SimNode other : world.nodes) {
            if (!isLost(world.rackOf(other.id()))) {
                world.network.shut(node.id(), other.id());
                world.network.shut(other.id(), node.id());
            }
        }
    }

    private void restore() {
        world.network.openAll();
        for (SimNode node : lostNodes()) {
            node.setAway(false);
            node.start();
        }
        lost = "";
    }

    void end() {
        isOver = true;
        restore();
    }
}
