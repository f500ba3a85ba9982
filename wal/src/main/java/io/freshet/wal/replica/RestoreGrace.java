// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The time that brokers get to return with their replicas after a restore of the quorum. The restored metadata lists them as registered
 * even if they were destroyed. One period covers all takeovers of a process, and begins with the first that waits. Thread-safe.
 */
public final class RestoreGrace {
    public static final Duration PERIOD = Duration.ofMinutes(1);

    /** By restore, because a broker can outlive several. */
    private final Map<Long, Long> beganAtNs = new ConcurrentHashMap<>();

    boolean hasEnded(long restoredOffset, long nowNs) {
        return nowNs - beganAtNs.computeIfAbsent(restoredOffset, offset -> nowNs) >= PERIOD.toNanos();
    }
}
