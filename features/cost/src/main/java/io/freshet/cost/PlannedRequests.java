// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static io.freshet.common.stream.WalPlacement.EXPRESS_STORES;

import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.slot.S3WalConfig.Batching;

/** The billed requests per second of one broker with the default settings, predicted from the bytes that are produced to it. */
record PlannedRequests(double writes, double reads) {
    static final long UPLOAD_BYTES = 64 << 20;

    private static final double MIB = 1 << 20;
    private static final int OTHER_ZONES = Workload.ZONES - 1;
    private static final double RELAY_LINGER_MS = 140;
    private static final double RELAY_BYTES = 4 * MIB;

    /** At 1,000 active partitions per broker. */
    private static final int REWRITES = 2;

    /** A broker that runs the replicated WAL uploads at least every 10 seconds, whichever WAL its topics use. */
    static PlannedRequests uploads(double bytesPerSecond) {
        return uploads(bytesPerSecond, 1000.0 / S3Wal.REPLICATED_UPLOAD_AGE_MS);
    }

    static PlannedRequests expressUploads(double bytesPerSecond) {
        return uploads(bytesPerSecond, slots(bytesPerSecond, Batching.FAST) / S3Wal.SLOTS_BEFORE_UPLOAD);
    }

    /** Including the metadata mirror, brokers count three writes and two HEAD requests for each upload. */
    private static PlannedRequests uploads(double bytesPerSecond, double minPerSecond) {
        double uploads = Math.max(minPerSecond, bytesPerSecond / UPLOAD_BYTES);
        return new PlannedRequests(3 * uploads, 2 * uploads);
    }

    /** The formulas of storage/design/scale.md: a rewrite sends six writes per 128 MiB, and one read per 2 MiB. */
    static PlannedRequests compaction(double bytesPerSecond) {
        double rewrittenMib = REWRITES * bytesPerSecond / MIB;
        return new PlannedRequests(rewrittenMib * 6 / 128, rewrittenMib / 2);
    }

    static PlannedRequests s3Wal(double bytesPerSecond) {
        return new PlannedRequests(slots(bytesPerSecond, Batching.DEFAULT), 0);
    }

    /** The broker also reads the mark of each store once per second. */
    static PlannedRequests expressWal(double bytesPerSecond) {
        return new PlannedRequests(EXPRESS_STORES * slots(bytesPerSecond, Batching.FAST), EXPRESS_STORES);
    }

    /** One leader in each other zone reads a relay's object. */
    static PlannedRequests relay(double bytesPerSecond) {
        double objects = Math.max(1000 / RELAY_LINGER_MS, Workload.REMOTE_SHARE * bytesPerSecond / RELAY_BYTES);
        return new PlannedRequests(objects, OTHER_ZONES * objects);
    }

    /** Each other zone reads a slot once for all its consumers. */
    static PlannedRequests zoneReaders(double bytesPerSecond, Batching batching, double fanOut) {
        return new PlannedRequests(0, fanOut > 0 ? OTHER_ZONES * slots(bytesPerSecond, batching) : 0);
    }

    private static double slots(double bytesPerSecond, Batching batching) {
        return Math.max(batching.putsPerSecond(), bytesPerSecond / batching.maxBytes());
    }

    PlannedRequests plus(PlannedRequests other) {
        return new PlannedRequests(writes + other.writes, reads + other.reads);
    }
}
