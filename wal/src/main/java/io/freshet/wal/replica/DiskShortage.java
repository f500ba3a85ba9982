// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.util.Locale;

/** A disk that delays the writes to its replica, with the averages of its recent syncs. */
public record DiskShortage(Resource lacks, long syncMicros, long syncBytes) {
    public enum Resource {
        IOPS,
        THROUGHPUT
    }

    /** Continues a sentence about the disk. */
    public String describe() {
        double syncsPerSecond = 1e6 / Math.max(1, syncMicros);
        return lacks == Resource.IOPS
                ? String.format(
                        Locale.ROOT,
                        "lacks IOPS: a sync takes %.0f ms, so it completes at most %.0f per second",
                        syncMicros / 1e3,
                        Math.ceil(syncsPerSecond))
                : String.format(
                        Locale.ROOT,
                        "lacks throughput: it writes at most %.1f MiB/s, and a sync takes %.0f ms",
                        syncsPerSecond * syncBytes / (1 << 20),
                        syncMicros / 1e3);
    }
}
