// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import java.util.concurrent.TimeUnit;

/** A token bucket of CPU time, kept as the time at which its debt is paid. Not thread-safe. */
final class CpuTokenBucket {
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Also the longest pause. */
    private static final long MAX_DEBT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private long paidAtNanos;

    CpuTokenBucket(long nowNanos) {
        paidAtNanos = nowNanos - MAX_CREDIT_NANOS;
    }

    /**
     * Returns how long the caller must pause to stay within {@code cpus}; zero or less if it need not.
     *
     * @param cpus may be 0 or infinite
     */
    long charge(long usedNanos, double cpus, long nowNanos) {
        double debtNanos =
                cpus > 0 ? Math.max(-MAX_CREDIT_NANOS, paidAtNanos - nowNanos) + usedNanos / cpus : MAX_DEBT_NANOS;
        paidAtNanos = nowNanos + (long) Math.min(MAX_DEBT_NANOS, debtNanos);
        return paidAtNanos - nowNanos;
    }
}
