// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.read.SegmentReader;
import io.freshet.wal.WriteAheadLog;
import io.freshet.wal.s3.SealedWals;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The dependencies of a {@link StreamStorage}, which closes only the WAL lanes that it opened.
 *
 * @param objectStore where objects live
 * @param metadata the quorum
 * @param segmentReader reads objects, through the block cache
 * @param lanes this broker's WAL lanes; the first is the default. Must include every lane that may still hold records of this broker
 * @param sealedWals the sealed S3 WALs of all brokers, for streams whose last records are in one; if absent, they are not read
 * @param clock time for ages and grace periods
 * @param scheduler runs triggers; never blocked
 * @param executor encodes uploads (CPU work); at least one thread, more than one lets uploads overlap. It must take tasks while storage is
 *     open: only a few wait at any time
 * @param meters for {@code freshet.storage.*}
 * @param brokerId this broker
 * @param brokerEpoch this process's registration
 */
public record StorageParts(
        ObjectStore objectStore,
        StreamMetadata metadata,
        SegmentReader segmentReader,
        List<Lane> lanes,
        Optional<SealedWals> sealedWals,
        Clock clock,
        Scheduler scheduler,
        Executor executor,
        MeterRegistry meters,
        int brokerId,
        long brokerEpoch) {
    public StorageParts {
        lanes = List.copyOf(lanes);
    }

    /** Parts of a broker that takes no streams over. */
    public StorageParts(
            ObjectStore objectStore,
            StreamMetadata metadata,
            SegmentReader segmentReader,
            List<Lane> lanes,
            Clock clock,
            Scheduler scheduler,
            Executor executor,
            MeterRegistry meters,
            int brokerId,
            long brokerEpoch) {
        this(
                objectStore,
                metadata,
                segmentReader,
                lanes,
                Optional.empty(),
                clock,
                scheduler,
                executor,
                meters,
                brokerId,
                brokerEpoch);
    }

    /**
     * A WAL lane.
     *
     * @param name what streams and metrics call it
     * @param reopener replaces the lane's WAL when it has failed; without one the lane stays failed
     * @param maxStreamBytes a stream's appends are rejected while a takeover of its records would need this much memory
     * @param displayName what messages call it
     */
    public record Lane(
            String name, WalOpener opener, Optional<WalReopener> reopener, long maxStreamBytes, String displayName) {
        public Lane(String name, WalOpener opener, Optional<WalReopener> reopener, long maxStreamBytes) {
            this(name, opener, reopener, maxStreamBytes, name);
        }

        public Lane(String name, WalOpener opener, Optional<WalReopener> reopener) {
            this(name, opener, reopener, Long.MAX_VALUE);
        }

        /** A lane whose failure is final. */
        public Lane(String name, WalOpener opener) {
            this(name, opener, Optional.empty());
        }
    }

    /**
     * Replaces a failed WAL with an empty one whose LSNs follow those of the failed WAL. Called on an executor thread once everything that
     * the lane acknowledged is committed, and retried after a delay if it throws FreshetException. May block.
     */
    public interface WalReopener {
        WriteAheadLog reopen();
    }

    /** Opens a WAL, giving everything that it holds to the visitor before it returns. May block: called once, at start. */
    public interface WalOpener {
        WriteAheadLog open(WriteAheadLog.RecoveryVisitor visitor);
    }
}
