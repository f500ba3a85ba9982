// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.wal.express.WalStoreOwner;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.RestoreGrace;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.slot.S3WalConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Virtual time, three stores, the main bucket and a quorum. */
final class ExpressCluster {
    static final int BROKER = 5;
    static final long LEASE_MS = 2_000;
    static final List<String> URIS = List.of("sim://a", "sim://b", "sim://c");
    static final SimBucket.Network UP = (op, key) -> Fate.after(3, 2);
    static final SimBucket.Network DOWN = (op, key) -> new Fate(-1, 1, false, -1);

    final SimRuntime runtime = new SimRuntime(9);
    final SimBucket main = new SimBucket(runtime);
    final SimQuorum quorum = new SimQuorum(runtime, main);
    final List<SimBucket> stores = List.of(new SimBucket(runtime), new SimBucket(runtime), new SimBucket(runtime));

    String lastWait = "";
    S3WalConfig.Batching batching = S3WalConfig.Batching.FAST;
    private final RestoreGrace grace = new RestoreGrace();
    Replicas replicas = Replicas.NONE;

    ExpressCluster() {
        stores.forEach(store -> store.network = UP);
    }

    /** @param reached the stores that the process can reach */
    private WalStores stores(SimRuntime.Host host, List<String> reached) {
        SimBucket unreachable = new SimBucket(runtime);
        unreachable.network = DOWN;
        return new WalStores(
                main.client(host),
                uri -> (reached.contains(uri) ? stores.get(URIS.indexOf(uri)) : unreachable).client(host),
                new WalStoreOwner("cluster", new UUID(1, 1), quorum::states),
                LEASE_MS,
                replicas,
                grace);
    }

    CompletableFuture<S3Wal> start(List<String> uris) {
        SimRuntime.Host host = runtime.host();
        long epoch = quorum.register();
        return S3Wal.open(
                config(uris.size() == 1 ? epoch : WalEpochs.express(epoch)),
                stores(host, URIS),
                uris,
                quorum.client(host, epoch),
                new SimpleSlots(),
                host.services(new SimpleMeterRegistry()),
                reason -> lastWait = reason);
    }

    /** The S3 WAL of a broker whose default is the replicated WAL. */
    S3Wal openOnDemand() {
        SimRuntime.Host host = runtime.host();
        long epoch = quorum.register();
        return runtime.await(S3Wal.openOnDemand(
                config(epoch),
                stores(host, URIS),
                quorum.client(host, epoch),
                new SimpleSlots(),
                host.services(new SimpleMeterRegistry()),
                reason -> lastWait = reason));
    }

    private S3WalConfig config(long walEpoch) {
        return new S3WalConfig(
                BROKER,
                walEpoch,
                batching,
                S3WalConfig.Flight.FAST,
                S3WalConfig.DEFAULT_CAPACITY_BYTES,
                S3WalConfig.DEFAULT_FENCE_RETENTION_MS);
    }

    /** Reads the records of stream 1 in the first WAL, and returns their offsets. */
    List<Long> readSealed() {
        SimRuntime.Host host = runtime.host();
        SealedWals sealed = new SealedWals(
                SealedWals.Bounds.DEFAULT,
                stores(host, URIS),
                quorum.catalog(),
                quorum.client(host, Long.MAX_VALUE),
                new SimpleSlots(),
                host.services(new SimpleMeterRegistry()));
        List<Long> offsets = new ArrayList<>();
        runtime.await(sealed.read(sealed.holding(1, 0).get(0), 1, 0, (epoch, base, end, payload) -> offsets.add(base)));
        return offsets;
    }

    /** Frees the sealed WALs, as if all records were uploaded. */
    WalReclaim reclaim() {
        SimRuntime.Host host = runtime.host();
        return new WalReclaim(
                new WalReclaim.Config(100, S3WalConfig.DEFAULT_FENCE_RETENTION_MS),
                new WalReclaim.Parts(
                        stores(host, URIS),
                        new SimpleSlots(),
                        quorum.catalog(),
                        quorum.client(host, Long.MAX_VALUE),
                        streamId -> OptionalLong.empty(),
                        (job, durationMs) -> CompletableFuture.completedFuture(true)),
                host.services(new SimpleMeterRegistry()));
    }

    S3Wal open() {
        return runtime.await(start(URIS));
    }

    /** Another broker seals the first WAL. */
    CompletableFuture<Void> takeOver(List<String> reached) {
        SimRuntime.Host host = runtime.host();
        return new S3WalRecovery(
                        BROKER + 1,
                        4,
                        stores(host, reached),
                        quorum.client(host, Long.MAX_VALUE),
                        new SimpleSlots(),
                        host.services(new SimpleMeterRegistry()))
                .seal(wal());
    }

    WalState wal() {
        return quorum.states().get(0);
    }

    void empty(int store) {
        stores.get(store).keys().forEach(stores.get(store)::remove);
    }
}
