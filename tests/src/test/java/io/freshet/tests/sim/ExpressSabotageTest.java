// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.objectstore.driver.Body;
import io.freshet.tests.Slow;
import io.freshet.wal.s3.WalStores;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants the wrong variants of the express protocol, by misleading the WAL about its stores. The simulation must detect each. */
@Simulated
class ExpressSabotageTest {
    private static final int MAX_SEEDS = 400;

    @TempDir
    Path directory;

    /** Replaces a request to a store. */
    private interface Lie {
        /** @return null to send the real request */
        @Nullable
        Object respond(ObjectStore real, String method, Object[] arguments);
    }

    private static ObjectStore lying(ObjectStore real, Lie lie) {
        return (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, (self, method, arguments) -> {
                    Object response = arguments == null ? null : lie.respond(real, method.getName(), arguments);
                    return response != null ? response : method.invoke(real, arguments);
                });
    }

    private static WalStores inWalStores(WalStores real, Lie lie) {
        return new WalStores(real.main(), uri -> lying(real.open(uri), lie), real.owner(), real.ownerLeaseMs());
    }

    private static boolean isExpressSlot(Object key) {
        return key instanceof String text
                && ObjectKeys.slot(text)
                        .filter(slot -> WalEpochs.isExpress(slot.brokerEpoch()))
                        .isPresent();
    }

    private static List<ByteBuffer> body(Object[] arguments) {
        return ((List<?>) arguments[1]).stream().map(ByteBuffer.class::cast).toList();
    }

    private static boolean isPut(String method, Object[] arguments, boolean ofFence) {
        return method.equals("putIfAbsent")
                && isExpressSlot(arguments[0])
                && ExpressAudit.isFence(
                                (String) arguments[0], Body.of(body(arguments)).toArray())
                        == ofFence;
    }

    /** Every store reports success as soon as one of them has the object. A fence is sent to only one. */
    private static Sabotage firstStoreDecides(boolean ofFences) {
        return new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                Map<String, CompletableFuture<PutOutcome>> first = new HashMap<>();
                return inWalStores(real, (store, method, arguments) -> {
                    if (!isPut(method, arguments, ofFences)) {
                        return null;
                    }
                    String key = (String) arguments[0];
                    if (ofFences && first.containsKey(key)) {
                        return first.get(key);
                    }
                    CompletableFuture<PutOutcome> any = first.computeIfAbsent(key, unseen -> new CompletableFuture<>());
                    CompletableFuture<PutOutcome> own = store.putIfAbsent(key, body(arguments));
                    own.thenAccept(outcome -> {
                        if (ofFences || outcome == PutOutcome.CREATED) {
                            any.complete(outcome);
                        }
                    });
                    return own.applyToEither(any, outcome -> outcome);
                });
            }
        };
    }

    /** @param firstSeed the seed that last found the bug; the search continues with all others */
    private void requireFound(String what, int firstSeed, String violation, Sabotage sabotage) {
        String found = null;
        try (StatePool states = new StatePool(directory)) {
            int seed = firstSeed;
            for (int tried = 0; found == null && tried < MAX_SEEDS; tried++) {
                seed = (firstSeed - 1 + tried) % MAX_SEEDS + 1;
                found = Simulation.runOnBuckets(seed, sabotage, states, null).violation();
            }
            System.out.println("Sabotage found at seed " + seed + ": " + what + ": " + found);
        }
        assertThat(found).as(what).containsPattern(violation);
    }

    @Test
    void findsThatOneCopyAcknowledges() {
        requireFound("one copy acknowledges", 1, "Invariant 2", firstStoreDecides(false));
    }

    @Test
    void findsThatOneFenceEnds() {
        requireFound("one fence ends", 1, "Invariant 3", firstStoreDecides(true));
    }

    @Test
    void findsThatOnlySlotsSeenTwiceCount() {
        requireFound("only slots seen twice count", 2, "Invariant 3", new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                WalBuckets buckets = Objects.requireNonNull(world.buckets());
                Predicate<String> isSeenOnce = key -> isExpressSlot(key)
                        && buckets.express().stream()
                                        .filter(store -> store.link(process) == SimBucket.Link.UP)
                                        .filter(store -> buckets.audit().holdsData(store, key))
                                        .count()
                                == 1;
                return inWalStores(real, (store, method, arguments) -> {
                    if (method.equals("scan") && !arguments[0].equals(ObjectKeys.WAL_PREFIX)) {
                        return store.scan((String) arguments[0], (ScanPosition) arguments[1])
                                .thenApply(page -> new ScanPage(
                                        page.objects().stream()
                                                .filter(object -> !isSeenOnce.test(object.key()))
                                                .toList(),
                                        page.isSorted(),
                                        page.next()));
                    }
                    return isPut(method, arguments, true) && isSeenOnce.test((String) arguments[0])
                            ? store.putIfAbsent((String) arguments[0], body(arguments))
                                    .thenApply(outcome -> PutOutcome.CREATED)
                            : null;
                });
            }
        });
    }

    @Test
    void findsThatNoCopyIsCreated() {
        requireFound("no copy", 2, "Invariant 5", new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                ObjectStore main = lying(
                        real.main(),
                        (store, method, arguments) -> method.equals("put") && isExpressSlot(arguments[0])
                                ? CompletableFuture.completedFuture(null)
                                : null);
                return new WalStores(main, real.opener(), real.owner(), real.ownerLeaseMs());
            }
        });
    }

    @Test
    void findsThatMarksAreIgnored() {
        requireFound("marks are ignored", 15, "Invariant [35]|is gone|was acknowledged|is missing", new Sabotage() {
            @Override
            public boolean checksMarks() {
                return false;
            }
        });
    }

    @Test
    @Slow.Simulation
    void findsThatTwoFencesDoNotWaitForTheLease() {
        requireFound("no wait for the lease", 231, "Invariant 3", new Sabotage() {
            @Override
            public WalStores walStores(WalStores real, World world, SimProcess process) {
                return new WalStores(real.main(), real.opener(), real.owner(), 0);
            }
        });
    }
}
