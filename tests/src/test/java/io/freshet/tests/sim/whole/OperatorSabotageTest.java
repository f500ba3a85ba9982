// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.log.MetadataLog;
import io.freshet.tests.Slow;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.quorum.BelievingLog;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import io.freshet.tests.sim.quorum.TimelessLog;
import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog;
import io.freshet.wal.slot.SlotFormat;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Switches off, one at a time, what keeps mistakes of operators from losing records, and counts the seeds until that is seen. */
@Simulated
@Slow.Simulation
@Slow.Storage
class OperatorSabotageTest {
    private static final int MAX_SEEDS = 30;

    @TempDir
    Path directory;

    private void requireFound(MistakeKind mistake, QuorumSabotage ofQuorum, Sabotage ofStorage) {
        requireFound(mistake, 0, ofQuorum, ofStorage);
    }

    /** @param passed seeds before the first, which take longer to find it */
    private void requireFound(MistakeKind mistake, int passed, QuorumSabotage ofQuorum, Sabotage ofStorage) {
        try (StatePool states = new StatePool(directory)) {
            for (int seed = 1; seed <= MAX_SEEDS; seed++) {
                Outcome outcome = WholeSimulation.run(passed + seed, ofQuorum, ofStorage, states, mistake, null);
                if (outcome.violation() != null) {
                    System.out.println(
                            "Sabotage found after " + seed + " seeds: " + mistake + ": " + outcome.violation());
                    return;
                }
            }
        }
        assertThat(MAX_SEEDS)
                .as(mistake + " was not found within so many seeds")
                .isNegative();
    }

    private static Sabotage withoutWalChecks() {
        return new Sabotage() {
            @Override
            public boolean checksWals() {
                return false;
            }
        };
    }

    @Test
    void findsAnEmptyVolumeThatIsTaken() {
        requireFound(MistakeKind.VOLUME_IS_EMPTY, QuorumSabotage.NONE, withoutWalChecks());
    }

    @Test
    void findsAnOlderVolumeThatIsTaken() {
        requireFound(MistakeKind.VOLUME_IS_OLD, QuorumSabotage.NONE, withoutWalChecks());
    }

    @Test
    void findsTheVolumeOfAnotherClusterThatIsTaken() {
        requireFound(MistakeKind.VOLUME_OF_ANOTHER_CLUSTER, QuorumSabotage.NONE, withoutWalChecks());
    }

    private static Sabotage withoutStoreChecks() {
        return new Sabotage() {
            @Override
            public boolean checksStores() {
                return false;
            }
        };
    }

    @Test
    void findsAnEmptyStoreThatIsTaken() {
        requireFound(MistakeKind.STORE_IS_EMPTY, 3, QuorumSabotage.NONE, withoutStoreChecks());
    }

    @Test
    void findsTwoClustersOnOneStore() {
        requireFound(MistakeKind.SECOND_CLUSTER, QuorumSabotage.NONE, withoutStoreChecks());
    }

    /** The broker that takes over a WAL does not learn the owner's acknowledged position, and ends the WAL at the first gap. */
    @Test
    void findsALostSlotThatIsTakenForTheEnd() {
        requireFound(MistakeKind.SLOT_IS_LOST, QuorumSabotage.NONE, new Sabotage() {
            @Override
            public SlotFormat slots(SlotFormat real) {
                return new SilentSlots(real);
            }
        });
    }

    private record SilentSlots(SlotFormat real) implements SlotFormat {
        @Override
        public EncodedSlot encode(SlotName name, long acknowledgedSlots, List<WalEntry> entries) {
            return real.encode(name, SlotContent.NOT_NOTED, entries);
        }

        @Override
        public EncodedSlot fence(SlotName name) {
            return real.fence(name);
        }

        @Override
        public SlotContent read(SlotKey key, ByteBuffer bytes, long lsn, WriteAheadLog.RecoveryVisitor visitor) {
            return real.read(key, bytes, lsn, visitor);
        }
    }

    @Test
    void findsTablesOfAnotherHistoryThatAreBelieved() {
        requireFound(
                MistakeKind.TABLES_OF_ANOTHER_HISTORY,
                new QuorumSabotage() {
                    @Override
                    public MetadataLog log(MetadataLog real) {
                        return new BelievingLog(real);
                    }
                },
                Sabotage.NONE);
    }

    /** The data that the election discarded looks like the remains of a clean election. */
    @Test
    void findsAnUncleanElectionThatLeavesNoTrace() {
        requireFound(
                MistakeKind.UNCLEAN_ELECTION,
                new QuorumSabotage() {
                    @Override
                    public MetadataLog log(MetadataLog real) {
                        return new TimelessLog(real);
                    }
                },
                Sabotage.NONE);
    }

    @Test
    void findsATransactionThatHangsAfterAnUncleanElection() {
        requireFound(MistakeKind.UNCLEAN_ELECTION, 7, QuorumSabotage.NONE, new Sabotage() {
            @Override
            public boolean reconcilesTransactions() {
                return false;
            }
        });
    }
}
