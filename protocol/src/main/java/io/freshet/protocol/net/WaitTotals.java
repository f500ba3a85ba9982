// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.WriteKind;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/**
 * Adds up how long one connection has waited for each {@link WriteKind}. Windows follow the wall clock, so that all brokers report the same
 * period. Thread-safe.
 */
final class WaitTotals {
    static final long WINDOW_MS = 20_000;

    /** A longer wait is the cluster's fault, whatever the client's settings. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_IN_FLIGHT = 5;

    private volatile String group = "";
    private @Nullable Window current;
    private @Nullable Window previous;

    /** The kind of a request that needs no detector; null if it is not measured, or if its handler decides. */
    @Nullable
    WriteKind began(AbstractRequest request) {
        if (request instanceof OffsetCommitRequest commit) {
            group = commit.data().groupId();
        }
        return switch (request.apiKey()) {
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN -> WriteKind.TRANSACTION_STATE;
            case END_TXN -> WriteKind.TRANSACTION_END;
            case TXN_OFFSET_COMMIT -> WriteKind.TRANSACTION_OFFSETS;
            default -> null;
        };
    }

    /** @param inFlight the connection's requests, including this one */
    synchronized void add(WriteKind kind, long waitNanos, int inFlight, long nowMs) {
        if (current == null || current.index != nowMs / WINDOW_MS) {
            previous = current;
            current = new Window(nowMs / WINDOW_MS);
        }
        current.requests[kind.ordinal()]++;
        current.waitNanos[kind.ordinal()] += waitNanos > MAX_WAIT_NANOS ? 0 : waitNanos;
        current.maxInFlight = Math.max(current.maxInFlight, inFlight);
    }

    /** Returns null if nothing was measured in the last complete window. */
    synchronized ConnectedClient.@Nullable Waits lastWindow(long nowMs) {
        long index = nowMs / WINDOW_MS - 1;
        Window last = current != null && current.index == index ? current : previous;
        return last != null && last.index == index ? last.report(group) : null;
    }

    private static final class Window {
        final long index;
        final int[] requests = new int[WriteKind.values().length];
        final long[] waitNanos = new long[requests.length];
        int maxInFlight;

        Window(long index) {
            this.index = index;
        }

        ConnectedClient.Waits report(String group) {
            return new ConnectedClient.Waits(
                    maxInFlight > MAX_IN_FLIGHT
                            ? 0
                            : (share(WriteKind.FULL_BATCH) + share(WriteKind.ONE_LARGE_RECORD)) / maxInFlight,
                    share(WriteKind.ONE_RECORD) + share(WriteKind.ONE_LARGE_RECORD),
                    share(WriteKind.ONE_OFFSET),
                    share(WriteKind.TRANSACTION_STATE) + share(WriteKind.TRANSACTION_END),
                    share(WriteKind.TRANSACTION_OFFSETS),
                    maxInFlight > 1 || count(WriteKind.FULL_BATCH) + count(WriteKind.OTHER_RECORDS) > 0,
                    count(WriteKind.ONE_RECORD) + count(WriteKind.ONE_LARGE_RECORD),
                    count(WriteKind.TRANSACTION_END),
                    group);
        }

        private int count(WriteKind kind) {
            return requests[kind.ordinal()];
        }

        private double share(WriteKind kind) {
            return (double) waitNanos[kind.ordinal()] / TimeUnit.MILLISECONDS.toNanos(WINDOW_MS);
        }
    }
}
