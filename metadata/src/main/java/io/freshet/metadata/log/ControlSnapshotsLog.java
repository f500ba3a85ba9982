// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedRecords;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;

/**
 * A log that shows Kafka's client only the control records of each snapshot. The client needs nothing else, and cannot address more than
 * 2 GiB. {@link StoredSnapshotReader} loads the state, and {@link SnapshotResponses} sends it to other nodes. Any thread.
 */
final class ControlSnapshotsLog extends ForwardedRaftLog {
    private final RaftEnvironment environment;

    ControlSnapshotsLog(RaftLog log, RaftEnvironment environment) {
        super(log);
        this.environment = environment;
    }

    @Override
    public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) {
        return environment.openSnapshot(id).map(source -> {
            try (source) {
                return new Reader(id, SnapshotScan.controlRecords(source));
            }
        });
    }

    @Override
    public Optional<RawSnapshotReader> latestSnapshot() {
        return latestSnapshotId().flatMap(this::readSnapshot);
    }

    private record Reader(OffsetAndEpoch snapshotId, MemoryRecords control) implements RawSnapshotReader {
        @Override
        public long sizeInBytes() {
            return control.sizeInBytes();
        }

        @Override
        public UnalignedRecords slice(long position, int size) {
            int start = Math.toIntExact(position);
            return new UnalignedMemoryRecords(
                    control.buffer().slice(start, Math.min(size, control.sizeInBytes() - start)));
        }

        @Override
        public Records records() {
            return control;
        }
    }
}
