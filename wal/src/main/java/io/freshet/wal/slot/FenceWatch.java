// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the time since the last proof that the WAL was not fenced. A successful slot put is proof as of the start of the put, and a quorum
 * response as of the time of the request. Fences are retained for at least {@link S3WalConfig#fenceWatchedMs}. A process that was suspended
 * for that long could miss the fence, so it must query the quorum before it acknowledges again. Both clocks are checked, because the
 * monotonic clock may stop while a machine sleeps. Used by the lane only.
 */
public final class FenceWatch {
    private final Clock clock;
    private final long limitMs;
    private long provedAtNs;
    private long provedAtWallMs;

    /** @param first when the quorum was asked to open the WAL, which it did */
    FenceWatch(Clock clock, long limitMs, Proof first) {
        this.clock = clock;
        this.limitMs = limitMs;
        this.provedAtNs = first.atNs;
        this.provedAtWallMs = first.atWallMs;
    }

    /** A time at which no fence had been laid. */
    public record Proof(long atNs, long atWallMs) {
        public static Proof now(Clock clock) {
            return new Proof(clock.nanoTime(), clock.wallMs());
        }
    }

    public boolean isProofDue() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - provedAtNs) > limitMs
                || Math.abs(clock.wallMs() - provedAtWallMs) > limitMs;
    }

    /** No fence had been laid at this time. */
    public void proved(long atNs, long atWallMs) {
        if (atNs - provedAtNs >= 0) {
            provedAtNs = atNs;
            provedAtWallMs = atWallMs;
        }
    }
}
