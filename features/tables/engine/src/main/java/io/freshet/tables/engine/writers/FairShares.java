// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Divides a broker's spare writer slots among the tables that have recently asked for some. A table gets an equal share, and what the
 * others do not want of theirs. Not thread-safe.
 */
final class FairShares {
    /** A claim outlasts the pause between two commits, or else a table that never pauses would take all slots. */
    private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final Map<String, Claim> claims = new HashMap<>();

    private record Claim(int slots, long nanos) {}

    FairShares(Clock clock) {
        this.clock = clock;
    }

    /** Records that a table wants this many of {@code capacity} slots, and returns how many it may use. */
    int claim(String table, int wanted, int capacity) {
        claims.values().removeIf(claim -> clock.nanoTime() - claim.nanos >= CLAIM_NANOS);
        claims.remove(table);
        int left = capacity;
        int tables = claims.size() + 1;
        for (int other :
                claims.values().stream().mapToInt(Claim::slots).sorted().toArray()) {
            left -= Math.min(other, left / tables--);
        }
        claims.put(table, new Claim(wanted, clock.nanoTime()));
        return Math.min(wanted, left);
    }

    /** The table still uses its slots. */
    void renew(String table) {
        claims.computeIfPresent(table, (name, claim) -> new Claim(claim.slots, clock.nanoTime()));
    }
}
