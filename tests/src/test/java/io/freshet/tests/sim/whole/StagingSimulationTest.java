// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import io.freshet.tests.sim.FaultCounts;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import io.freshet.wal.replica.LocalStaging;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole cluster with staged objects: fixed seeds, and planted bugs. */
@Simulated
@Slow.Simulation
@Slow.Storage
class StagingSimulationTest {
    private static final int FIRST_SEED = 20;
    private static final int SEEDS = 10;
    private static final int MAX_SABOTAGED_SEEDS = 60;

    @TempDir
    Path directory;

    @Test
    void fixedSeedsViolateNothing() {
        FaultCounts counts = new FaultCounts();
        try (StatePool states = new StatePool(directory)) {
            for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                Outcome outcome = WholeSimulation.runWithStaging(seed, Sabotage.NONE, states, null);
                assertThat(outcome.violation())
                        .as("bin/freshet-sim --kind staging --seed " + seed)
                        .isNull();
                counts.addAll(outcome.counts());
            }
        }
        assertThat(List.of(
                        "staged object is committed",
                        "staged object is read",
                        "disk with staged objects is lost",
                        "crash"))
                .allMatch(what -> counts.of(what) > 0);
    }

    /** 272: a disk error left a history file behind. 299: the buffers of overdue puts exceeded the budget of the tails. */
    @Test
    void seedsThatFoundABugFindNone() {
        try (StatePool states = new StatePool(directory)) {
            for (long seed : List.of(272L, 299L)) {
                assertThat(WholeSimulation.runWithStaging(seed, Sabotage.NONE, states, null)
                                .violation())
                        .as("bin/freshet-sim --kind staging --seed " + seed)
                        .isNull();
            }
        }
    }

    @Test
    void findsAnObjectThatCountsWithOneCopy() {
        assertThat(firstViolation(5, new Sabotage() {
                    @Override
                    public boolean countsFailedCopies() {
                        return true;
                    }
                }))
                .contains("intact copies");
    }

    @Test
    void findsANodeThatDeletesWithoutCatchingUp() {
        assertThat(firstViolation(14, new Sabotage() {
                    @Override
                    public LocalStaging.Quorum staged(LocalStaging.Quorum real) {
                        return new LocalStaging.Quorum(
                                real.isListed(), () -> CompletableFuture.completedFuture(null), real.unknownObjects());
                    }
                }))
                .contains("intact copies");
    }

    private String firstViolation(int firstSeed, Sabotage sabotage) {
        try (StatePool states = new StatePool(directory)) {
            for (int seed = firstSeed; seed < firstSeed + MAX_SABOTAGED_SEEDS; seed++) {
                String violation = WholeSimulation.runWithStaging(seed, sabotage, states, null)
                        .violation();
                if (violation != null) {
                    System.out.println("Sabotage found at seed " + seed + ": " + violation);
                    return violation;
                }
            }
        }
        return "nothing was found in " + MAX_SABOTAGED_SEEDS + " seeds";
    }
}
