// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a broker whose metadata log is stalled, as on a disk that hangs, releases its partitions, and when it returns. Its heartbeats
 * still succeed, but it opens no partition, completes no upload and applies no ACL. Runs once per period; thread-safe.
 */
public final class MetadataStall implements Runnable {
    public static final long PERIOD_MS = 1_000;

    private final Broker broker;
    private final long timeoutMs;

    private long lastProgress = -1;
    private long stalledMs;
    private boolean hasLeft;
    private boolean hasRecovered;

    /**
     * @param progress changes whenever this node appends or applies metadata
     * @param mayLeave whether the quorum's log is known to grow, and other brokers can take over
     * @param rejoin is called in every period once the log has advanced again, because it may fail
     */
    public record Broker(LongSupplier progress, BooleanSupplier mayLeave, Runnable leave, Runnable rejoin) {}

    public MetadataStall(Broker broker, long timeoutMs) {
        this.broker = broker;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public synchronized void run() {
        long progress = broker.progress.getAsLong();
        boolean hasAdvanced = progress != lastProgress;
        lastProgress = progress;
        stalledMs = hasAdvanced || !broker.mayLeave.getAsBoolean() ? 0 : stalledMs + PERIOD_MS;
        hasRecovered |= hasLeft && hasAdvanced;
        if (hasRecovered) {
            broker.rejoin.run();
        } else if (!hasLeft && stalledMs >= timeoutMs) {
            hasLeft = true;
            broker.leave.run();
        }
    }
}
