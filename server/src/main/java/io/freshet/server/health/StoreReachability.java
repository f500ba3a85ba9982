// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ObjectStores;
import io.freshet.server.WalWiring;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.s3.WalStores;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks whether this broker can use the object store and its WAL stores, from its request metrics and by probing. Thread-safe; never blocks. */
public final class StoreReachability {
    private final WriteProbe main;
    private final List<WriteProbe> s3;
    private final List<WriteProbe> express;
    private final ReplicaProbe replicas;
    private final boolean isReplicatedByDefault;
    private final NodeRuntime runtime;
    private final WalWiring wal;

    private Sample previous;
    private volatile String lastUnreachable = "";

    private record Sample(long walEndSlot, boolean isWalWaiting, double succeeded, double failed) {}

    public StoreReachability(WalStores stores, ServerConfig config, NodeRuntime runtime, WalWiring wal) {
        Function<String, WriteProbe> probeOf =
                uri -> new WriteProbe(stores.open(uri), config.nodeId(), runtime.scheduler());
        this.main = new WriteProbe(stores.main(), config.nodeId(), runtime.scheduler());
        this.s3 = config.wal().urisOf(WalKeys.S3).stream().map(probeOf).toList();
        this.express =
                config.wal().urisOf(WalKeys.EXPRESS).stream().map(probeOf).toList();
        this.replicas = new ReplicaProbe(stores.replicas(), runtime.scheduler());
        this.isReplicatedByDefault = config.wal().isReplicatedByDefault();
        this.runtime = runtime;
        this.wal = wal;
        this.previous = sample();
    }

    /**
     * Whether the object store, the store of the S3 WAL and two stores of the express or replicated WAL accept writes in time. Never fails.
     * A broker that has left rejoins on this condition, so it must not depend on the broker's registration or on the state of its WALs.
     */
    public CompletableFuture<Boolean> probe() {
        List<CompletableFuture<Optional<String>>> results = new ArrayList<>();
        results.add(unreachable("the object store ", 1, List.of(main)));
        s3.forEach(store -> results.add(unreachable("the WAL store ", 1, List.of(store))));
        if (!express.isEmpty()) {
            results.add(unreachable("the WAL stores ", WalPlacement.EXPRESS_QUORUM, express));
        } else if (wal.expressWal() != null) {
            results.add(replicas.run());
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    List<String> failed = results.stream()
                            .flatMap(result -> result.getNow(Optional.empty()).stream())
                            .toList();
                    if (!failed.isEmpty()) {
                        lastUnreachable = String.join(" and ", failed);
                    }
                    return failed.isEmpty();
                });
    }

    /** Whether the broker's default is the replicated WAL, and enough replicas respond in time. Never fails. */
    public CompletableFuture<Boolean> canServeWithoutStore() {
        return isReplicatedByDefault
                ? replicas.run().thenApply(Optional::isEmpty)
                : CompletableFuture.completedFuture(false);
    }

    /** What the last probe that failed did not reach. */
    public String lastUnreachable() {
        return lastUnreachable;
    }

    private static CompletableFuture<Optional<String>> unreachable(String kind, int needed, List<WriteProbe> stores) {
        List<CompletableFuture<Boolean>> results =
                stores.stream().map(WriteProbe::run).toList();
        return WriteProbe.atLeast(needed, results)
                .thenApply(areEnough -> areEnough
                        ? Optional.empty()
                        : Optional.of(IntStream.range(0, stores.size())
                                .filter(index -> !results.get(index).getNow(false))
                                .mapToObj(index -> stores.get(index).describe())
                                .collect(Collectors.joining(", ", kind, ""))));
    }

    /** The WAL stores that {@link #probe} checks, without the endpoints, which may differ between brokers. */
    public static List<String> walLocations(WalSettings settings) {
        return Stream.of(WalKeys.S3, WalKeys.EXPRESS)
                .flatMap(lane -> settings.urisOf(lane).stream())
                .map(uri -> ObjectStores.address(uri).location())
                .sorted()
                .toList();
    }

    /** Compares with the previous call. Successful reads are no progress while the WAL waits. */
    public synchronized StoreIsolation.Traffic traffic() {
        Sample before = previous;
        Sample now = sample();
        previous = now;
        if (Stream.of(wal.s3Wal(), wal.expressWal())
                .anyMatch(own -> own != null && own.outage().isPresent())) {
            return StoreIsolation.Traffic.FAILING;
        }
        if (now.walEndSlot > before.walEndSlot && s3.isEmpty()) {
            return StoreIsolation.Traffic.PROGRESSING;
        }
        if (now.isWalWaiting && before.isWalWaiting && now.walEndSlot == before.walEndSlot) {
            return StoreIsolation.Traffic.FAILING;
        }
        if (now.succeeded > before.succeeded) {
            return StoreIsolation.Traffic.PROGRESSING;
        }
        return now.failed > before.failed ? StoreIsolation.Traffic.FAILING : StoreIsolation.Traffic.IDLE;
    }

    private Sample sample() {
        double succeeded = 0;
        double failed = 0;
        for (Counter requests :
                runtime.meters().find("freshet.objectstore.requests").counters()) {
            String outcome = requests.getId().getTag("outcome");
            if ("ok".equals(outcome)) {
                succeeded += requests.count();
            } else if (!"missing".equals(outcome)) {
                failed += requests.count();
            }
        }
        for (Counter retries :
                runtime.meters().find("freshet.objectstore.retries").counters()) {
            failed += retries.count();
        }
        S3Wal own = wal.s3Wal();
        return new Sample(own == null ? 0 : own.endLsn(), own != null && own.pendingBytes() > 0, succeeded, failed);
    }
}
