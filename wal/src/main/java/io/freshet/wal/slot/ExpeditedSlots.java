// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.wal.Urgency;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a batch that clients wait for is written ahead of {@link BatchPacer}. Such slots are written one at a time, up to
 * {@link S3WalConfig.Batching#maxPutsPerSecond}. Each carries the entries of all clients, so no client can use up the share of another.
 * Pure: time is an argument. Used by the lane only.
 */
final class ExpeditedSlots {
    /** Producers measure their windows only in slow rounds, so one batch lingers after this many that did not. */
    private static final int MAX_CONSECUTIVE = 256;

    private static final long ALONE_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    private final PutBudget ceiling;
    private boolean isAwaited;
    private long readyAtNs;
    private long signaledAtNs;
    private long sharedAtNs;
    private int blocked;
    private int blockedInFlight;
    private int expected;
    private int consecutive;

    ExpeditedSlots(S3WalConfig.Batching batching, long nowNs) {
        this.ceiling = new PutBudget(batching.maxPutsPerSecond(), batching.putBurst(), nowNs);
        this.sharedAtNs = nowNs - ALONE_AFTER_NS;
    }

    /** A client waits for the open batch. */
    void signal(long nowNs, Urgency urgency) {
        if (!isAwaited) {
            isAwaited = true;
            readyAtNs = nowNs;
        }
        signaledAtNs = nowNs;
        blocked += urgency == Urgency.BLOCKED ? 1 : 0;
    }

    /**
     * Nanoseconds until the open batch is due while no slot is in flight, or {@link Long#MAX_VALUE}. It waits up to half a put for the
     * clients of the previous slot, which would otherwise wait for two puts.
     */
    long delayNs(long nowNs, long putNs) {
        if (!isAwaited || consecutive >= MAX_CONSECUTIVE) {
            return Long.MAX_VALUE;
        }
        long gatherNs = readyAtNs + putNs / 2 - nowNs;
        if (blocked >= expected) {
            gatherNs = blocked > 0 ? 0 : Math.min(gatherNs, signaledAtNs + putNs / 8 - nowNs);
        }
        return Math.max(gatherNs, isAlone(nowNs) ? 0 : ceiling.delayNs(nowNs));
    }

    /** If blocked clients are the only writers, a delay adds nothing to a slot, and the same records need as many puts. */
    private boolean isAlone(long nowNs) {
        return blocked > 0 && nowNs - sharedAtNs >= ALONE_AFTER_NS;
    }

    /** Called for every slot. */
    void closed(long nowNs, boolean isExpedited) {
        consecutive = isExpedited && !isAlone(nowNs) ? consecutive + 1 : 0;
        ceiling.spend(nowNs);
        blockedInFlight += blocked;
        blocked = 0;
        isAwaited = false;
    }

    /**
     * Called when the last slot in flight is written.
     *
     * @param openBytes what has arrived in the meantime
     */
    void written(long nowNs, long slotBytes, long openBytes) {
        expected = blocked + blockedInFlight;
        blockedInFlight = 0;
        readyAtNs = nowNs;
        signaledAtNs = nowNs;
        if (openBytes > slotBytes / 64) {
            sharedAtNs = nowNs;
        }
    }
}
