// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.sim.FaultCounts;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed seeds of the whole cluster with zone readers and relays. */
@Simulated
class ZoneSimulationTest {
    private static final long FIRST_SEED = 2;
    private static final long LAST_SEED = 20;
    private static final long SHORT_SEED = 3;
    private static final int MIN_BATCHES = 200;
    private static final List<String> TRAFFIC = List.of("batch is relayed", "batch is read in its zone");
    private static final List<String> EVENTS = List.of(
            "batch is relayed behind another in flight",
            "transactional batch is relayed",
            "batch is read committed in its zone",
            "batch is read elsewhere while its zone is lost",
            "relay writes an object",
            "relay uses the network",
            "zone reader reads a slot",
            "zone reader uses the network",
            "zone is switched off",
            "call fails: INDETERMINATE",
            "crash",
            "trim");

    @TempDir
    Path directory;

    /** Two seeds cover everything, unless a change of the product gives them another course. */
    @Test
    void fixedSeedsViolateNothing() {
        FaultCounts counts = new FaultCounts();
        try (StatePool states = new StatePool(directory)) {
            for (long seed = FIRST_SEED; seed <= LAST_SEED && !isCovered(counts); seed++) {
                Outcome outcome = run(seed, states);
                counts.addAll(outcome.counts());
                if (seed == SHORT_SEED) {
                    assertThat(run(seed, states).traceHash())
                            .as("trace of a replay")
                            .isEqualTo(outcome.traceHash());
                }
            }
        }
        assertThat(isCovered(counts))
                .as(TRAFFIC + " and " + EVENTS + " in " + counts.all())
                .isTrue();
    }

    private static boolean isCovered(FaultCounts counts) {
        return TRAFFIC.stream().allMatch(what -> counts.of(what) >= MIN_BATCHES)
                && EVENTS.stream().allMatch(what -> counts.of(what) > 0);
    }

    private static Outcome run(long seed, StatePool states) {
        Outcome outcome = ZoneSimulation.run(seed, ZoneSabotage.NONE, states, null);
        assertThat(outcome.violation())
                .as("seed " + seed + " (replay it with bin/freshet-sim --kind zones --seed " + seed + ")")
                .isNull();
        return outcome;
    }
}
