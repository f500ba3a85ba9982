// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Delays the response to a failed authentication, longer with each recent failure from the same address. Clients that retry a wrong
 * password wait for each response, so they perform fewer handshakes. Successful authentications are never delayed, because many clients may
 * share an address. Thread-safe.
 */
final class FailedAuthentications {
    /** This many consecutive failures get only the configured delay. */
    static final int FREE_FAILURES = 10;

    /** Well below clients' authentication timeouts, so that they still report the reason. */
    static final long MAX_DELAY_MS = 2_000;

    static final int MAX_ADDRESSES = 10_000;
    static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(10);

    /** The address that failed last stands last. */
    private final Map<InetAddress, Failures> recent = new LinkedHashMap<>();

    private record Failures(long count, long lastNanos) {}

    /**
     * Records a failure and returns the delay for its response.
     *
     * @param minMs the configured delay; 0 disables the delay
     */
    synchronized long delayMs(InetAddress client, long minMs, long nowNanos) {
        Failures before = recent.remove(client);
        long count = before == null || nowNanos - before.lastNanos > FORGOTTEN_AFTER.toNanos() ? 1 : before.count + 1;
        if (recent.size() == MAX_ADDRESSES) {
            recent.remove(recent.keySet().iterator().next());
        }
        recent.put(client, new Failures(count, nowNanos));
        return Math.max(minMs, Math.min(MAX_DELAY_MS, minMs * (1 + count - FREE_FAILURES)));
    }
}
