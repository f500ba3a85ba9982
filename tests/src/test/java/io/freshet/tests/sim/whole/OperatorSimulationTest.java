// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operator mistakes must be rejected or harmless. */
@Simulated
@Slow.Simulation
@Slow.Storage
class OperatorSimulationTest {
    @TempDir
    Path directory;

    /** The lost slot of seed 10 was not found again after it was restored. */
    @ParameterizedTest
    @CsvSource({
        "VOLUME_IS_EMPTY, 1",
        "VOLUME_IS_EMPTY, 2",
        "VOLUME_OF_ANOTHER_BROKER, 1",
        "VOLUME_OF_ANOTHER_CLUSTER, 1",
        "VOLUME_OF_ANOTHER_CLUSTER, 2",
        "STORE_IS_EMPTY, 1",
        "STORE_IS_OLD, 1",
        "SECOND_CLUSTER, 1",
        "SLOT_IS_LOST, 1",
        "SLOT_IS_LOST, 10",
        "TABLES_OF_ANOTHER_HISTORY, 1",
        "TABLES_OF_ANOTHER_HISTORY, 2"
    })
    void losesNothing(MistakeKind mistake, long seed) {
        try (StatePool states = new StatePool(directory)) {
            Outcome outcome = WholeSimulation.runWithMistake(seed, mistake, states, null);
            assertThat(outcome.violation())
                    .as("replay it with bin/freshet-sim --mistake " + mistake + " --seed " + seed)
                    .isNull();
            assertThat(outcome.counts().of("mistake: " + mistake)).isEqualTo(1);
        }
    }
}
