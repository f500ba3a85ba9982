// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.sim.FaultCounts;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Racing registrations with a fixed set of seeds, and planted bugs that the simulation must find. */
@Simulated
class RegistrySimulationTest {
    private static final int FIXED_SEEDS = Integer.getInteger("freshet.sim.registry.seeds", 10);
    private static final int MAX_SABOTAGE_SEEDS = 30;

    private static StatePool states;

    @BeforeAll
    static void open(@TempDir Path directory) {
        states = new StatePool(directory);
    }

    @AfterAll
    static void close() {
        states.close();
    }

    @Test
    void fixedSeedsViolateNothing() {
        FaultCounts counts = new FaultCounts();
        for (long seed = 1; seed <= FIXED_SEEDS; seed++) {
            Outcome outcome = RegistrySimulation.run(seed, states, null);
            assertThat(outcome.violation())
                    .as("replay with bin/freshet-sim --kind registry --seed " + seed)
                    .isNull();
            counts.addAll(outcome.counts());
        }
        System.out.println("Registry simulation: " + counts.all());
        assertThat(List.of(
                        "registry conflict",
                        "schema is deleted",
                        "the quorum is behind the bucket",
                        "crash between the put and the command",
                        "put loses its answer",
                        "put arrives late, after its failure",
                        "command is not answered in time",
                        "network is split"))
                .as("faults that the fixed seeds must include: " + counts.all())
                .allMatch(what -> counts.of(what) > 0);
        assertThat(counts.of("registry commit")).isGreaterThan(20L * FIXED_SEEDS);
        assertThat(counts.of("leader is elected")).isGreaterThan(2L * FIXED_SEEDS);
    }

    @Test
    void theSameSeedTakesTheSameCourse() {
        assertThat(RegistrySimulation.run(1, states, null).traceHash())
                .isEqualTo(RegistrySimulation.run(1, states, null).traceHash());
    }

    @ParameterizedTest
    @CsvSource({
        "PUT_OVERWRITES, differs from the commit that the cluster applied",
        "PUT_IS_SKIPPED, is visible but not in the bucket",
        "NO_ROLL_FORWARD, is not readable on node",
        "CONFLICT_IS_SUCCESS, means",
        "NO_BARRIER, is not readable on node"
    })
    void findsAPlantedBug(RegistrySabotage sabotage, String violation) {
        assertThat(LongStream.rangeClosed(1, MAX_SABOTAGE_SEEDS)
                        .mapToObj(seed -> RegistrySimulation.run(seed, sabotage, states, null)
                                .violation())
                        .filter(Objects::nonNull)
                        .anyMatch(found -> found.contains(violation)))
                .as(sabotage + " is found")
                .isTrue();
    }
}
