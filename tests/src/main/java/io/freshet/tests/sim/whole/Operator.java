// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.FreshetException;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes one mistake per run, and repairs it if it makes startup fail. A node that starts successfully must have all of its data. */
final class Operator {
    private static final long SALT = 0x6f70657261746f72L;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final MistakeKind kind;
    private final Mistake mistake;
    private @Nullable SimNode node;
    private boolean isRepairing;
    private boolean hasDiscarded;
    private boolean isOver;

    Operator(WholeCluster cluster, long seed, MistakeKind kind) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = new SimRandom(seed ^ SALT);
        this.kind = kind;
        this.mistake = switch (kind) {
            case VOLUME_IS_EMPTY, VOLUME_IS_OLD, VOLUME_OF_ANOTHER_BROKER, VOLUME_OF_ANOTHER_CLUSTER ->
                new WrongVolume(cluster, kind);
            case STORE_IS_EMPTY -> new WrongStore(cluster, false);
            case STORE_IS_OLD -> new WrongStore(cluster, true);
            case SECOND_CLUSTER -> new SecondCluster(cluster);
            case SLOT_IS_LOST -> new LostSlot(cluster);
            case LANES_CHANGE -> new OtherLanes(cluster, random.fork());
            case TABLES_OF_ANOTHER_HISTORY -> cluster.otherTables(random.fork());
            case UNCLEAN_ELECTION -> new UncleanElection(cluster, random.fork());
        };
    }

    MistakeKind kind() {
        return kind;
    }

    void start() {
        later(200, 2_000, mistake::prepare);
        later(2_100, 4_500, this::inject);
    }

    /** No mistakes from now on; one that is made is still put right. */
    void end() {
        isOver = true;
    }

    private void later(long fromMs, long toMs, Runnable act) {
        world.process.after(random.between(fromMs, toMs), "operator", () -> {
            if (!isOver) {
                act.run();
            }
        });
    }

    /** At the first moment when it does harm. */
    private void inject() {
        List<SimNode> brokers = cluster.quorum().nodes.stream()
                .filter(broker -> broker.isBroker() && broker.run() != null)
                .toList();
        List<SimNode> concerned = brokers.stream().filter(mistake::matters).toList();
        if (concerned.isEmpty()) {
            later(20, 60, this::inject);
            return;
        }
        SimNode chosen = concerned.get(random.below(concerned.size()));
        if (mistake.needsRestart(chosen)) {
            chosen.crash();
            chosen.startAfter(random.between(50, 500));
            later(500, 2_000, this::inject);
            return;
        }
        node = chosen;
        world.counts.add("mistake: " + kind);
        world.time.trace(world.process, () -> "operator makes the mistake " + kind + " at node " + chosen.id());
        chosen.crash();
        mistake.inject(chosen);
        chosen.startAfter(random.between(50, 2_000));
        later(3_000, 15_000, () -> {
            chosen.crash();
            chosen.startAfter(random.between(50, 12_000));
        });
    }

    /** A broker's start does not go on. If the mistake is the reason, it is put right, and the broker is started again. */
    void rejected(Member member, FreshetException why) {
        NodeRun run = member.run();
        boolean isTransient = switch (why.kind()) {
            case UNAVAILABLE, THROTTLED, INDETERMINATE, FENCED -> true;
            default -> false;
        };
        if (isTransient || run.node() != node || isRepairing) {
            return;
        }
        isRepairing = true;
        world.counts.add("start is refused: " + kind);
        world.time.trace(run.process(), () -> "start is refused: " + why);
        world.process.after(random.between(0, 3_000), "operator", () -> {
            run.node().crash();
            if (!hasDiscarded && random.chance(0.4) && mistake.discard(run.node())) {
                hasDiscarded = true;
                world.counts.add("given up by word: " + kind);
                later(3_000, 12_000, () -> {
                    run.node().crash();
                    mistake.bringBack(run.node());
                    run.node().startAfter(random.between(50, 2_000));
                });
            } else {
                mistake.repair(run.node());
            }
            isRepairing = false;
            run.node().start();
        });
    }
}
