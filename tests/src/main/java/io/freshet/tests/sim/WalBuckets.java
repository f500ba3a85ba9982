// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The stores of a run whose WALs are not in the main bucket: three for express WALs, and one for S3 WALs. */
public final class WalBuckets {
    public static final String EXPRESS_LANE = "express";

    /** The lanes of such runs. */
    public static final List<List<String>> LANES = List.of(
            List.of(EXPRESS_LANE),
            List.of(EXPRESS_LANE),
            List.of(EXPRESS_LANE),
            List.of(EXPRESS_LANE),
            List.of(EXPRESS_LANE, "s3"),
            List.of(EXPRESS_LANE, "s3"),
            List.of("s3", EXPRESS_LANE),
            List.of("s3"));

    /** The maximum time for which an owner acknowledges writes after it has lost its registration. */
    final long leaseMs;

    final double listingMisses;

    private final World world;
    private final SimBucket main;
    private final List<SimBucket> express = new ArrayList<>();
    private final @Nullable SimBucket own;
    private final ExpressAudit audit;
    private BiConsumer<SimProcess, String> onStep = (process, key) -> {};

    WalBuckets(World world, long leaseMs) {
        this.world = world;
        this.leaseMs = leaseMs;
        this.listingMisses = world.random.chance(0.4) ? world.random.nextDouble() * 0.5 : 0;
        this.main = new SimBucket(world.time, "sim:", world.store);
        boolean hasExpress = world.lanes.contains(EXPRESS_LANE);
        for (int zone = 0; hasExpress && zone < WalPlacement.EXPRESS_STORES; zone++) {
            express.add(new SimBucket(world.time, "sim://zone-" + zone, new SimStore(world.time)));
        }
        boolean hasOwn = world.lanes.contains("s3") && (!hasExpress || world.random.chance(0.5));
        this.own = hasOwn ? new SimBucket(world.time, "sim://wal", new SimStore(world.time)) : null;
        this.audit = new ExpressAudit(world, main, express);
        world.counts.add("lanes " + String.join("+", world.lanes) + (hasOwn ? " with wal.s3.uri" : ""));
    }

    SimBucket main() {
        return main;
    }

    List<SimBucket> express() {
        return express;
    }

    /** The store of S3 WALs; empty if they are in the main bucket. */
    List<SimBucket> own() {
        return own == null ? List.of() : List.of(own);
    }

    /** All but the main bucket. */
    List<SimBucket> all() {
        List<SimBucket> all = new ArrayList<>(express);
        all.addAll(own());
        return all;
    }

    public ExpressAudit audit() {
        return audit;
    }

    /** The listener is notified when a process has written a key or listed the prefix of a WAL. */
    void onStep(BiConsumer<SimProcess, String> listener) {
        onStep = listener;
    }

    void stepped(SimProcess process, String key) {
        onStep.accept(process, key);
    }

    /** A slot of a WAL that is not in the main bucket; null if no place has an intact copy. */
    byte @Nullable [] slot(WalState wal, String key) {
        if (wal.isExpress()) {
            return audit.recoverable(wal, key);
        }
        SimStore.StoredObject object = Objects.requireNonNull(own).contents().get(key);
        return object == null ? null : object.bytes();
    }

    /** The stores that hold the mark that the quorum has for them. */
    List<SimBucket> counted(WalState wal) {
        List<SimBucket> counted = new ArrayList<>();
        for (int i = 0; i < express.size(); i++) {
            WalStore store = wal.placement().stores().get(i);
            if (store.isMarked() && store.mark().equals(express.get(i).mark())) {
                counted.add(express.get(i));
            }
        }
        return counted;
    }

    /** Whether the WAL of a former registration has lost two stores, so that only an operator can end it. */
    public boolean needsOperator() {
        return world.cluster().manifests().wals().stream()
                .anyMatch(wal -> wal.isExpress()
                        && !wal.isSealed()
                        && audit.isOrphaned(wal)
                        && ExpressAudit.hadTwoStores(wal)
                        && counted(wal).size() < WalPlacement.EXPRESS_QUORUM);
    }
}
