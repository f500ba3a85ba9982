// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.runtime.Clock;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether the broker may serve all of its partitions, for components that cannot ask about each. Without the lease, the partitions are
 * examined at most ten times per second. Thread-safe.
 */
public final class AllPartitionsServed implements BooleanSupplier {
    private static final long CACHE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Lease lease;
    private final Supplier<? extends Collection<? extends PartitionLog>> open;
    private final Clock clock;
    private volatile @Nullable Finding last;

    private record Finding(long atNs, boolean areGuarded) {}

    public AllPartitionsServed(Lease lease, Supplier<? extends Collection<? extends PartitionLog>> open, Clock clock) {
        this.lease = lease;
        this.open = open;
        this.clock = clock;
    }

    @Override
    public boolean getAsBoolean() {
        return lease.isHeld() || (areGuarded() && lease.isHeldOrExtended());
    }

    private boolean areGuarded() {
        long nowNs = clock.nanoTime();
        Finding finding = last;
        if (finding == null || nowNs - finding.atNs >= CACHE_NS) {
            finding = new Finding(nowNs, open.get().stream().allMatch(PartitionLog::isGuardedByFence));
            last = finding;
        }
        return finding.areGuarded;
    }
}
