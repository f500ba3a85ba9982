// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.membership.LeaseExtension;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.read.SegmentReader;
import io.freshet.tests.Slow;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import io.freshet.wal.s3.WalCatalog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Breaks what only the storage engine and the quorum together keep, one thing at a time, and counts the seeds until it is seen. */
@Simulated
@Slow.Simulation
@Slow.Cluster
class WholeSabotageTest {
    private static final int MAX_SEEDS = 60;

    @TempDir
    Path directory;

    /** The same as {@code real}, but {@code method} gives what {@code change} makes of its result. */
    @SuppressWarnings("unchecked")
    private static <T> T changed(Class<T> type, T real, String method, UnaryOperator<Object> change) {
        return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, called, arguments) -> {
            try {
                Object result = called.invoke(real, arguments);
                return called.getName().equals(method) ? change.apply(result) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private String found(String what, int firstSeed, QuorumSabotage ofQuorum, Sabotage ofStorage) {
        return found(what, firstSeed, "", ofQuorum, ofStorage);
    }

    /** @param symptom a part of the wanted violation, for a bug that also breaks other invariants */
    private String found(String what, int firstSeed, String symptom, QuorumSabotage ofQuorum, Sabotage ofStorage) {
        try (StatePool states = new StatePool(directory)) {
            for (int seed = firstSeed; seed < firstSeed + MAX_SEEDS; seed++) {
                Outcome outcome = WholeSimulation.run(seed, ofQuorum, ofStorage, states, null);
                if (outcome.violation() != null && outcome.violation().contains(symptom)) {
                    System.out.println("Sabotage found after " + seed + " seeds: " + what + ": " + outcome.violation());
                    return outcome.violation();
                }
            }
        }
        return "nothing was found in " + MAX_SEEDS + " seeds";
    }

    /** What is in the WAL of a broker that has died, or that has restarted, is not looked for. */
    @Test
    void findsStreamsThatAreOpenedWithoutTheDeadOnesWal() {
        String violation =
                found("takeover: sealed WALs are not read", 1, "was opened", QuorumSabotage.NONE, new Sabotage() {
                    @Override
                    public WalCatalog catalog(WalCatalog real) {
                        return new WalCatalog() {
                            @Override
                            public List<WalState> wals() {
                                return real.wals();
                            }

                            @Override
                            public Optional<WalSeal> seal(int brokerId, long brokerEpoch) {
                                return Optional.empty();
                            }
                        };
                    }
                });
        assertThat(violation).contains("was opened").contains("acknowledged before");
    }

    /**
     * A broker that others have replaced writes over the fence that they have laid. Its lease would keep it from acknowledging anything by then, so it
     * does not honour that either.
     */
    @Test
    void findsAFenceThatDoesNotHold() {
        QuorumSabotage withoutLeases = new QuorumSabotage() {
            @Override
            public boolean ignoresLeases() {
                return true;
            }

            @Override
            public boolean leavesLeasesUnaudited() {
                return true;
            }
        };
        String violation = found("fence: put instead of put-if-absent", 2, withoutLeases, new Sabotage() {
            @Override
            public boolean putsAlways() {
                return true;
            }
        });
        assertThat(violation).contains("acknowledge");
    }

    /** The information about aborted transactions is lost once their records are in an object. */
    @Test
    void findsAbortedTransactionsThatAreForgotten() {
        String violation =
                found("transactions: objects forget what was aborted", 2, QuorumSabotage.NONE, new Sabotage() {
                    @Override
                    public SegmentReader reader(SegmentReader real, SimRandom random) {
                        return changed(
                                SegmentReader.class,
                                real,
                                "checkpoint",
                                read -> ((CompletableFuture<?>) read)
                                        .thenApply(found -> withoutAborted((SegmentCheckpoint) found)));
                    }
                });
        assertThat(violation).contains("was read as committed");
    }

    private static SegmentCheckpoint withoutAborted(SegmentCheckpoint real) {
        return new SegmentCheckpoint(real.endOffset(), real.epochStarts(), real.producerState(), List.of());
    }

    @Test
    void findsALeaseThatIsNotHonoured() {
        String violation = found(
                "lease: a broker goes on when it is over",
                2,
                new QuorumSabotage() {
                    @Override
                    public boolean ignoresLeases() {
                        return true;
                    }
                },
                Sabotage.NONE);
        assertThat(violation).contains("when its lease is over");
    }

    @Test
    void findsALeaseThatIsExtendedWithoutAFenceCheck() {
        String violation = found("lease: extended without a fence check", 18, QuorumSabotage.NONE, new Sabotage() {
            @Override
            public LeaseExtension.Wal fenceChecks(LeaseExtension.Wal real) {
                return (atNs, atWallMs) -> CompletableFuture.completedFuture(true);
            }
        });
        assertThat(violation).contains("serves a read when its lease is over");
    }

    @Test
    void findsACoordinatorThatIgnoresItsLease() {
        String violation = found("lease: a coordinator continues without it", 16, QuorumSabotage.NONE, new Sabotage() {
            @Override
            public boolean leasesCoordinators() {
                return false;
            }
        });
        assertThat(violation).contains("transaction").contains("when its lease is over");
    }

    @Test
    void findsALateMarkerThatEndsTheNextTransaction() {
        String violation = found("transactions: late markers are accepted", 103, QuorumSabotage.NONE, new Sabotage() {
            @Override
            public boolean ordersMarkers() {
                return false;
            }
        });
        assertThat(violation).containsAnyOf("was read as committed", "were read of");
    }
}
