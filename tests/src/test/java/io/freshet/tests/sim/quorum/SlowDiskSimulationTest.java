// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real quorum in virtual time whose only fault is a slow disk. */
@Simulated
class SlowDiskSimulationTest {
    private static final int SEEDS = Integer.getInteger("freshet.sim.slow.disk.seeds", 4);
    private static final long SAMPLE_MS = 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {100, 300, 700, 1_200, 2_000, 30_000})
    void aSlowLeaderIsReplacedAndLeasesHoldFromThenOn(long syncMs) {
        forEachSeed(quorum -> {
            SimNode slow = quorum.leader();
            slow.setSyncMs(syncMs);
            quorum.run(40_000);

            assertThat(quorum.leader()).isNotSameAs(slow);
            assertThat(quorum.elections()).isEqualTo(1);
            assertThat(quorum.lastExpiredMs - quorum.beganMs).isLessThan(5_000);
            assertThat(quorum.world.counts.of("registration ends")).isZero();
            assertThat(quorum.reportedSlow()).containsExactly(slow);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 1_000, 2_000, 5_000})
    void aSlowFollowerKeepsUpAndDisturbsNobody(long syncMs) {
        forEachSeed(quorum -> {
            SimNode slow = quorum.followers().get(0);
            slow.setSyncMs(syncMs);
            quorum.run(20_000);
            long committed = applied(quorum.leader());
            quorum.run(3 * syncMs + 1_000);

            assertThat(applied(slow)).isGreaterThanOrEqualTo(committed);
            assertThat(quorum.elections()).isZero();
            assertThat(quorum.lastExpiredMs).isZero();
            assertThat(quorum.reportedSlow()).containsExactly(slow);

            slow.setSyncMs(0);
            quorum.run(20_000);
            assertThat(quorum.reportedSlow()).isEmpty();
        });
    }

    @Test
    void aLeaderThatResignedDoesNotWinTheNextElection() {
        forEachSeed(quorum -> {
            SimNode slow = quorum.leader();
            slow.setSyncMs(100);
            quorum.await(() -> quorum.elections() == 1);
            quorum.run(2_000);
            SimNode next = quorum.leader();
            quorum.await(() -> applied(slow) == applied(next));
            quorum.run(150);
            Objects.requireNonNull(next.run()).stopCleanly(next::stop);
            quorum.await(() -> quorum.elections() == 2);

            assertThat(quorum.leader()).isNotSameAs(slow);
        });
    }

    @Test
    void aLeaderStaysIfTheOtherVotersHaveNoFastMajority() {
        forEachSeed(quorum -> {
            List<SimNode> followers = quorum.followers();
            followers.subList(0, followers.size() / 2).forEach(SimNode::crash);
            quorum.leader().setSyncMs(300);
            quorum.run(30_000);

            assertThat(quorum.elections()).isZero();
        });
    }

    @Test
    void aLeaderStaysIfAllDisksAreSlow() {
        forEachSeed(quorum -> {
            quorum.world.nodes.forEach(node -> node.setSyncMs(120));
            quorum.run(30_000);

            assertThat(quorum.elections()).isZero();
        });
    }

    @Test
    void aLeaderStaysIfSingleSyncsAreSlow() {
        forEachSeed(quorum -> {
            SimNode leader = quorum.leader();
            for (int i = 0; i < 5; i++) {
                leader.setSyncMs(800);
                quorum.world.process.after(600, "disk recovers", () -> leader.setSyncMs(0));
                quorum.run(5_000);
            }

            assertThat(quorum.elections()).isZero();
            assertThat(quorum.reportedSlow()).isEmpty();
        });
    }

    private static long applied(SimNode node) {
        return Objects.requireNonNull(node.run()).quorum().state().appliedOffset();
    }

    private void forEachSeed(Consumer<Quorum> scenario) {
        try (StatePool states = new StatePool(directory)) {
            for (long seed = 1; seed <= SEEDS; seed++) {
                QuorumWorld world = new QuorumWorld(seed, QuorumSabotage.NONE, states, null);
                try {
                    scenario.accept(new Quorum(world));
                    assertThat(world.ledger.violation()).isNull();
                } catch (AssertionError e) {
                    throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
                } finally {
                    world.nodes.forEach(SimNode::stop);
                    states.takeAllBack();
                }
            }
        }
    }

    private static final class Quorum {
        private final QuorumWorld world;
        private final long beganMs;
        private final long firstElections;

        /** When a broker was last seen without its lease. */
        private long lastExpiredMs;

        Quorum(QuorumWorld world) {
            this.world = world;
            world.swarm.calm(true);
            world.nodes.forEach(SimNode::start);
            await(() -> new ServiceCheck(world).whatIsMissing() == null);
            run(2_000);
            beganMs = world.time.nowMs();
            firstElections = world.counts.of("leader is elected");
            sample();
        }

        private void sample() {
            if (!world.brokers().stream().allMatch(Member::mayServe)) {
                lastExpiredMs = world.time.nowMs();
            }
            world.process.after(SAMPLE_MS, "sample", this::sample);
        }

        void run(long ms) {
            world.time.runUntilMs(world.time.nowMs() + ms);
        }

        void await(BooleanSupplier condition) {
            long endMs = world.time.nowMs() + 30_000;
            while (!condition.getAsBoolean()) {
                assertThat(world.time.nowMs()).as("virtual time of a wait").isLessThan(endMs);
                run(SAMPLE_MS);
            }
        }

        long elections() {
            return world.counts.of("leader is elected") - firstElections;
        }

        /** A former leader whose disk hangs does not know that it was replaced. */
        SimNode leader() {
            return world.runs().stream()
                    .filter(NodeRun::leads)
                    .max(Comparator.comparingLong(run -> applied(run.node())))
                    .orElseThrow(() -> new AssertionError("No node leads"))
                    .node();
        }

        List<SimNode> followers() {
            return world.nodes.stream()
                    .filter(node -> node.isVoter() && node != leader())
                    .toList();
        }

        List<SimNode> reportedSlow() {
            return world.runs().stream()
                    .filter(run -> run.quorum().slowSyncMs() > 0)
                    .map(NodeRun::node)
                    .toList();
        }
    }
}
