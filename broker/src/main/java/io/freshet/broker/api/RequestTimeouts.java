// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

/**
 * The time limit that a request names. On Kafka it bounds the wait for other replicas, and what the leader does itself succeeds
 * also with a limit of 0 or less. Here that work is a write to the WAL or the quorum, which takes a moment, so such a limit must
 * not end it.
 */
public final class RequestTimeouts {
    /** Every client waits at least this long for a response, regardless of the timeout in its request. */
    public static final int MIN_MS = 5_000;

    private RequestTimeouts() {}

    /** How long to work on a request that names {@code requestedMs}. */
    public static int atLeast(int requestedMs) {
        return Math.max(MIN_MS, requestedMs);
    }
}
