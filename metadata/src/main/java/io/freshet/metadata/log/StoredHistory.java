// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Optional;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;

/** The history of Kafka's log, by the epochs that it keeps for each range of its offsets, and by the names of its snapshots. */
record StoredHistory(RaftLog log, RaftEnvironment environment) implements LogHistory {
    @Override
    public boolean has(OffsetAndEpoch record) {
        long end = record.offset() + 1;
        if (log.readSnapshot(new OffsetAndEpoch(end, record.epoch())).isPresent()) {
            return true;
        }
        OffsetAndEpoch epochEnd = log.endOffsetForEpoch(record.epoch());
        return record.offset() >= log.startOffset()
                && epochEnd.epoch() == record.epoch()
                && epochEnd.offset() >= end
                && startOf(record.epoch()) <= record.offset();
    }

    /** An epoch begins where all that are less end. */
    private long startOf(int epoch) {
        return epoch == 0 ? 0 : log.endOffsetForEpoch(epoch - 1).offset();
    }

    /** The epochs of records before the oldest snapshot are unknown, but none exceeds the snapshot's epoch. */
    @Override
    public boolean contradicts(OffsetAndEpoch record) {
        Optional<OffsetAndEpoch> oldest = log.earliestSnapshotId().filter(id -> record.offset() < id.offset());
        return oldest.isPresent() ? record.epoch() > oldest.get().epoch() : !has(record);
    }

    /** A restored snapshot goes on with the log's records behind the rows. */
    @Override
    public boolean endsWithRows(OffsetAndEpoch snapshotId) {
        return environment
                .openSnapshot(snapshotId)
                .flatMap(source -> {
                    try (source) {
                        return SnapshotScan.lastRows(source);
                    }
                })
                .isPresent();
    }
}
