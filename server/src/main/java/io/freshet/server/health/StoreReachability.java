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
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks whether this broker can use the object store and its WAL stores, from its request metrics and by probing. Thread-safe; never blocks. */
public final class StoreReachability {
    private final WriteProbe main;
    private final List<WriteProbe> s3;
    private final List<WriteProbe> express;
    private final NodeRuntime runtime;
    private final WalWiring wal;

    private Sample previous;

    private record Sample(long walEndSlot, boolean isWalWaiting, double succeeded, double failed) {}

    public StoreReachability(WalStores stores, ServerConfig config, NodeRuntime runtime, WalWiring wal) {
        Function<String, WriteProbe> probeOf =
                uri -> new WriteProbe(stores.open(uri), config.nodeId(), runtime.scheduler());
        this.main = new WriteProbe(stores.main(), config.nodeId(), runtime.scheduler());
        this.s3 = config.wal().urisOf(WalKeys.S3).stream().map(probeOf).toList();
        this.express =
                config.wal().urisOf(WalKeys.EXPRESS).stream().map(probeOf).toList();
        this.runtime = runtime;
        this.wal = wal;
        this.previous = sample();
    }

    /** Whether the object store, the store of the S3 WAL and two stores of the express WAL accept writes in time. Never fails. */
    public CompletableFuture<Boolean> probe() {
        List<CompletableFuture<Boolean>> results = new ArrayList<>(List.of(main.run()));
        s3.forEach(store -> results.add(store.run()));
        if (!express.isEmpty()) {
            results.add(WriteProbe.atLeast(
                    WalPlacement.EXPRESS_QUORUM,
                    express.stream().map(WriteProbe::run).toList()));
        }
        S3Wal replicated = express.isEmpty() ? wal.expressWal() : null;
        if (replicated != null) {
            results.add(CompletableFuture.completedFuture(replicated.outage().isEmpty()));
        }
        return WriteProbe.atLeast(results.size(), results);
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
