// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.wal.replica.DiskLoad;
import io.freshet.wal.replica.DiskShortage;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The metrics of the load on the disk of this node's WAL replica. */
public final class ReplicaMeters {
    private ReplicaMeters() {}

    public static void register(DiskLoad load, MeterRegistry meters) {
        FunctionTimer.builder("freshet.wal.replica.sync", load, DiskLoad::syncs, DiskLoad::syncNs, TimeUnit.NANOSECONDS)
                .register(meters);
        FunctionCounter.builder("freshet.wal.replica.written.bytes", load, DiskLoad::writtenBytes)
                .register(meters);
        for (DiskShortage.Resource resource : DiskShortage.Resource.values()) {
            Gauge.builder("freshet.wal.replica.limited", () -> lacks(load, resource) ? 1 : 0)
                    .tag("resource", resource.name().toLowerCase(Locale.ROOT))
                    .register(meters);
        }
    }

    private static boolean lacks(DiskLoad load, DiskShortage.Resource resource) {
        return load.shortage().filter(found -> found.lacks() == resource).isPresent();
    }
}
