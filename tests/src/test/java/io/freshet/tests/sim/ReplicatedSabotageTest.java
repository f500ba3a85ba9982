// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaStamper;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants bugs in the replicated WAL, by misleading it about its replicas and the quorum. The simulation must detect each. */
@Simulated
class ReplicatedSabotageTest {
    private static final int MAX_SEEDS = 200;
    private static final String TOO_FEW_COPIES =
            "would not survive the loss of one disk|has no durable copy|is missing or corrupt in all";

    @TempDir
    Path directory;

    /** Replaces the calls of one method. If {@code lie} returns null, the real method is called, with any changes to the arguments. */
    private static <T> T lying(Class<T> type, T real, String name, Function<Object[], @Nullable Object> lie) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Object response = method.getName().equals(name) ? lie.apply(arguments) : null;
                    try {
                        return response != null ? response : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private static Sabotage withReplicas(UnaryOperator<Replicas> change) {
        return new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                return new WalStores(real.main(), real.opener(), real.owner(), 0, change.apply(real.replicas()));
            }
        };
    }

    /** A proxy of {@link Replicas} would not do, because the default methods of the real one bypass it. */
    private static Sabotage withEachReplica(UnaryOperator<Replica> change) {
        return withReplicas(real -> new Replicas() {
            @Override
            public ReplicaNodes nodes() {
                return real.nodes();
            }

            @Override
            public boolean sendsThreeCopies() {
                return real.sendsThreeCopies();
            }

            @Override
            public boolean endsInQuorum(long walEpoch) {
                return real.endsInQuorum(walEpoch);
            }

            @Override
            public Replica of(int nodeId) {
                return change.apply(real.of(nodeId));
            }
        });
    }

    /**
     * Skips the seeds in which the bug has only another symptom.
     *
     * @param firstSeed the seed that last found the bug
     */
    private void requireFound(int firstSeed, String violation, Sabotage sabotage) {
        Pattern expected = Pattern.compile(violation);
        String found = null;
        int seed = firstSeed;
        try (StatePool states = new StatePool(directory)) {
            while ((found == null || !expected.matcher(found).find()) && seed < firstSeed + MAX_SEEDS) {
                found = Simulation.runOnReplicas(seed++, sabotage, states, null).violation();
            }
        }
        System.out.println("Sabotage found at seed " + (seed - 1) + ": " + found);
        assertThat(found).containsPattern(violation);
    }

    @Test
    void findsThatOneNodeDoesNotSync() {
        requireFound(2, "before two disks have synced it", new Sabotage() {
            @Override
            public boolean syncsReplica(SimProcess node) {
                return !node.name().equals("node-1");
            }
        });
    }

    @Test
    void findsThatFencesAreIgnored() {
        requireFound(34, "beyond the seal|is sealed, but (was acknowledged|passes a fence check)", new Sabotage() {
            @Override
            public CompletableFuture<Replica.Contents> list(Replica real, Replica.Key wal, boolean fences) {
                return real.list(wal, false);
            }
        });
    }

    @Test
    void findsThatARestartedReplicaClaimsToBeCurrent() {
        requireFound(89, "is sealed, but was acknowledged", new Sabotage() {
            @Override
            public CompletableFuture<Replica.Contents> list(Replica real, Replica.Key wal, boolean fences) {
                return real.list(wal, fences)
                        .thenApply(contents -> contents.standing() == Replica.Standing.RESTARTED
                                ? new Replica.Contents(Replica.Standing.CURRENT, contents.sizes())
                                : contents);
            }
        });
    }

    @Test
    void findsThatAStampIsNotCompared() {
        requireFound(153, "is sealed, but was acknowledged", new Sabotage() {
            @Override
            public ReplicaStamper.Quorum stamps(ReplicaStamper.Quorum real) {
                return lying(
                        ReplicaStamper.Quorum.class,
                        real,
                        "recorded",
                        disk -> Math.min(1, real.recorded((String) disk[0])));
            }
        });
    }

    @Test
    void findsThatAnUnreachableNodeCountsAsLost() {
        requireFound(
                89,
                "is sealed, but was acknowledged",
                withEachReplica(real -> lying(
                        Replica.class,
                        real,
                        "list",
                        arguments -> real.list((Replica.Key) arguments[0], (Boolean) arguments[1])
                                .exceptionally(error -> new Replica.Contents(Replica.Standing.LOST, Map.of())))));
    }

    @Test
    void findsThatAFenceCheckCountsANodeThatDoesNotConfirmIt() {
        requireFound(
                12,
                "passes a fence check",
                withEachReplica(real -> lying(
                        Replica.class,
                        real,
                        "checkFence",
                        key -> real.checkFence((Replica.Key) key[0])
                                .exceptionallyCompose(
                                        error -> FreshetException.of(error).kind() == ErrorKind.FENCED
                                                ? CompletableFuture.failedFuture(error)
                                                : CompletableFuture.completedFuture(null)))));
    }

    @Test
    void findsThatATakeoverCopiesNothing() {
        requireFound(8, TOO_FEW_COPIES, new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                ObjectStore main = lying(
                        ObjectStore.class,
                        real.main(),
                        "put",
                        arguments -> ObjectKeys.slot((String) arguments[0]).isPresent()
                                ? CompletableFuture.completedFuture(null)
                                : null);
                return new WalStores(main, real.opener(), real.owner(), 0, real.replicas());
            }
        });
    }

    @Test
    void findsThatAReplicaDropsCopies() {
        requireFound(
                1,
                TOO_FEW_COPIES,
                withEachReplica(real ->
                        lying(Replica.class, real, "copy", arguments -> CompletableFuture.completedFuture(null))));
    }

    @Test
    void findsThatATakeoverWaitsForTheObjectStore() {
        requireFound(
                1,
                "a takeover waits",
                withReplicas(real -> lying(Replicas.class, real, "endsInQuorum", arguments -> false)));
    }

    @Test
    void findsThatASlotRecordsAcknowledgmentsTooEarly() {
        requireFound(8, TOO_FEW_COPIES, new Sabotage() {
            @Override
            public SlotFormat slots(SlotFormat real) {
                return lying(SlotFormat.class, real, "encode", arguments -> {
                    if (arguments[0] instanceof SlotFormat.SlotName name
                            && arguments[1] instanceof Long
                            && WalEpochs.isExpress(name.key().brokerEpoch())) {
                        arguments[1] = name.key().slot();
                    }
                    return null;
                });
            }
        });
    }

    @Test
    void findsThatAReplicaIsReplacedWithoutTheTrim() {
        requireFound(10, TOO_FEW_COPIES, new Sabotage() {
            @Override
            public WalRegistry registry(WalRegistry real) {
                Set<Object> untrimmed = new HashSet<>();
                return lying(
                        WalRegistry.class,
                        real,
                        "trim",
                        arguments -> WalEpochs.isExpress((Long) arguments[1]) && untrimmed.add(arguments[1])
                                ? CompletableFuture.completedFuture(null)
                                : null);
            }
        });
    }

    @Test
    void findsThatALeavingNodeDoesNotWaitForSealedWals() {
        requireFound(1, TOO_FEW_COPIES, new Sabotage() {
            @Override
            public boolean delaysLeaving(WalState wal) {
                return !wal.isSealed();
            }
        });
    }

    @Test
    void findsThatThreeCopiesAreAlwaysSent() {
        requireFound(
                19,
                "copies .* instead of 2",
                withReplicas(real -> lying(Replicas.class, real, "sendsThreeCopies", arguments -> true)));
    }

    @Test
    void findsThatTheSettingForThreeCopiesIsIgnored() {
        requireFound(
                3,
                "copies .* instead of 3",
                withReplicas(real -> lying(Replicas.class, real, "sendsThreeCopies", arguments -> false)));
    }
}
