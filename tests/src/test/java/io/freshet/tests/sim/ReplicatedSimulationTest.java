// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import io.freshet.wal.replica.Replica;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed and fresh seeds of {@code --kind replicated}, and bugs in the replicas that it must detect. */
@Simulated
class ReplicatedSimulationTest {
    private static final long FRESH_MS = Long.getLong("freshet.sim.millis", 3_000);
    private static final int FIXED_SEEDS = 25;
    private static final int MAX_SEEDS = 200;

    @TempDir
    Path directory;

    private static Outcome requireFine(long seed, StatePool states) {
        Outcome outcome = Simulation.runOnVoters(seed, Sabotage.NONE, states, null);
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
                        "5 voters",
                        "all voters lose power",
                        "disk is corrupted",
                        "disk is emptied",
                        "disk is full",
                        "disk is rolled back",
                        "disk returns an error",
                        "fenced replica is LOST",
                        "fenced replica is RESTARTED",
                        "file is reused",
                        "replica responds with FENCED",
                        "unsynced write is dropped",
                        "unsynced write is torn",
                        "voter is lost with the owner",
                        "voter is replaced");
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

    /** @param firstSeed the seed that last found the bug */
    private void requireFound(int firstSeed, String violation, Sabotage sabotage) {
        String found = null;
        int seed = firstSeed;
        try (StatePool states = new StatePool(directory)) {
            while (found == null && seed < firstSeed + MAX_SEEDS) {
                found = Simulation.runOnVoters(seed++, sabotage, states, null).violation();
            }
        }
        System.out.println("Sabotage found at seed " + (seed - 1) + ": " + found);
        assertThat(found).containsPattern(violation);
    }

    @Test
    void findsThatOneVoterDoesNotSync() {
        requireFound(1, "before two disks have synced it", new Sabotage() {
            @Override
            public boolean syncsReplica(SimProcess voter) {
                return !voter.name().equals("voter-1");
            }
        });
    }

    @Test
    void findsThatFencesAreIgnored() {
        requireFound(30, "beyond the seal|is sealed, but was acknowledged", new Sabotage() {
            @Override
            public CompletableFuture<Replica.Contents> list(Replica real, Replica.Key wal, boolean fences) {
                return real.list(wal, false);
            }
        });
    }

    @Test
    void findsThatARestartedReplicaClaimsToBeCurrent() {
        requireFound(40, "is sealed, but was acknowledged", new Sabotage() {
            @Override
            public CompletableFuture<Replica.Contents> list(Replica real, Replica.Key wal, boolean fences) {
                return real.list(wal, fences)
                        .thenApply(contents -> contents.standing() == Replica.Standing.RESTARTED
                                ? new Replica.Contents(Replica.Standing.CURRENT, contents.sizes())
                                : contents);
            }
        });
    }
}
