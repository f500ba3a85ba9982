// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Answers failed logins the later, the more of them an address has had lately. Clients that repeat a wrong password wait for each answer,
 * so they make fewer handshakes. Logins that succeed are never held back, since many clients may share an address. Safe for use by many
 * threads.
 */
final class FailedLogins {
    /** So many failures in a row are answered as early as configured. */
    static final int FREE_FAILURES = 10;

    /** Well below the time that clients give a login, so that they still report the reason. */
    static final long MAX_DELAY_MS = 2_000;

    static final int MAX_ADDRESSES = 10_000;
    static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(10);

    /** The address that failed last stands last. */
    private final Map<InetAddress, Failures> recent = new LinkedHashMap<>();

    private record Failures(long count, long lastNanos) {}

    /**
     * Counts a failure, and says how long its answer is held back.
     *
     * @param leastMs as configured; 0 stays 0
     */
    synchronized long delayMs(InetAddress client, long leastMs, long nowNanos) {
        Failures before = recent.remove(client);
        long count = before == null || nowNanos - before.lastNanos > FORGOTTEN_AFTER.toNanos() ? 1 : before.count + 1;
        if (recent.size() == MAX_ADDRESSES) {
            recent.remove(recent.keySet().iterator().next());
        }
        recent.put(client, new Failures(count, nowNanos));
        return Math.max(leastMs, Math.min(MAX_DELAY_MS, leastMs * (1 + count - FREE_FAILURES)));
    }
}
