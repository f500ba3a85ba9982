// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed and fresh seeds of {@code --kind replicated}. */
@Simulated
class ReplicatedSimulationTest {
    private static final long FRESH_MS = Long.getLong("freshet.sim.millis", 3_000);
    private static final int FIXED_SEEDS = 25;

    @TempDir
    Path directory;

    private static Outcome requireFine(long seed, StatePool states) {
        Outcome outcome = Simulation.runOnReplicas(seed, Sabotage.NONE, states, null);
        assertThat(outcome.violation())
                .as("bin/freshet-sim --kind replicated --seed " + seed)
                .isNull();
        return outcome;
    }

    @Test
    void fixedSeedsViolateNothingAndRepeat() {
        FaultCounts counts = new FaultCounts();
        try (StatePool states = new StatePool(directory)) {
            long firstHash = requireFine(1, states).traceHash();
            for (long seed = 2; seed <= FIXED_SEEDS; seed++) {
                counts.addAll(requireFine(seed, states).counts());
            }
            assertThat(requireFine(1, states).traceHash()).isEqualTo(firstHash);
        }
        assertThat(counts.all())
                .containsKeys(
                        "3 nodes",
                        "7 nodes",
                        "0 racks",
                        "3 racks",
                        "broker has no disk",
                        "node is added",
                        "node is drained",
                        "node is slow",
                        "object store has an outage",
                        "takeover must complete during an outage",
                        "slot is copied to a replica",
                        "node has left and is destroyed",
                        "node has left and returns",
                        "quiet WAL needs two copies",
                        "quiet WAL needs three copies",
                        "all nodes lose power",
                        "disk is corrupted",
                        "disk is emptied",
                        "disk is full",
                        "disk is rolled back",
                        "disk returns an error",
                        "fenced replica is LOST",
                        "fenced replica is RESTARTED",
                        "disk loses files",
                        "fenced replica is VERIFIED",
                        "takeover relies on stamps",
                        "file is reused",
                        "replica responds with FENCED",
                        "unsynced write is dropped",
                        "unsynced write is torn",
                        "node is lost with the owner",
                        "node vanishes");
    }

    @Test
    @Slow.Simulation
    void freshSeedsViolateNothing() {
        try (StatePool states = new StatePool(directory)) {
            long endMs = CpuTime.ofThreadMs() + FRESH_MS;
            for (long seed = System.currentTimeMillis() * 1_000_003L; CpuTime.ofThreadMs() < endMs; seed++) {
                requireFine(seed, states);
            }
        }
    }
}
