// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed and fresh seeds of {@code --kind express}, and its reproducibility. */
@Simulated
class ExpressSimulationTest {
    private static final long FRESH_MS = Long.getLong("freshet.sim.millis", 5_000);
    private static final int FIXED_SEEDS = 60;

    @TempDir
    Path directory;

    private static Outcome requireFine(long seed, StatePool states) {
        Outcome outcome = Simulation.runOnBuckets(seed, Sabotage.NONE, states, null);
        assertThat(outcome.violation())
                .as("bin/freshet-sim --kind express --seed " + seed)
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
                        "copy is damaged",
                        "end has 2 fences",
                        "end has 3 fences",
                        "fenced store is emptied after a false alarm",
                        "lanes s3 with wal.s3.uri",
                        "lease prevents an acknowledgment",
                        "listing misses a key",
                        "owner acknowledges after a false alarm",
                        "owner is paused with puts in flight",
                        "owner writes the end",
                        "recoverers see different pairs",
                        "slot is copied to the main bucket",
                        "store is admitted to an open WAL",
                        "store is down at the opening",
                        "store is lost right after a seal",
                        "two stores are down",
                        "WAL is trimmed while a store is down",
                        "zone is lost with its brokers");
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
