// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.cache.IndexCache;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The dependencies of a {@link CompactionService}, which closes none of them.
 *
 * @param objectStore where objects live; read directly, not through the block cache
 * @param metadata the quorum
 * @param compaction the quorum's commands for compaction
 * @param clock time for rates, leases and ages
 * @param scheduler runs triggers; never blocked
 * @param randomness jitter between rounds
 * @param executor plans and encodes (CPU work); it must have a single thread
 * @param meters for {@code freshet.compaction.*}
 * @param isPaused whether the broker has no room for compaction now, such as while its tail is overloaded
 * @param orphanGraceMs the age after which an object that is unknown to the quorum may be deleted; an object is abandoned unless it is
 *     committed within half of this time
 * @param brokerId this broker
 * @param brokerEpoch this process's registration
 */
public record CompactionParts(
        ObjectStore objectStore,
        StreamMetadata metadata,
        CompactionMetadata compaction,
        Clock clock,
        Scheduler scheduler,
        Randomness randomness,
        Executor executor,
        MeterRegistry meters,
        BooleanSupplier isPaused,
        long orphanGraceMs,
        int brokerId,
        long brokerEpoch) {
    /** A cache for the indexes of inputs. */
    IndexCache indexes(long maxHeapBytes, int tailHintBytes) {
        return IndexCache.ofInputs(objectStore, maxHeapBytes, tailHintBytes, clock, meters);
    }
}
