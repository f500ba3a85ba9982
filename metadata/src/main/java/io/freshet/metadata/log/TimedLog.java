// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.RaftLog;

/** A log whose writes are measured. Appends are included, because they block on a frozen file system. Raft's thread. */
final class TimedLog extends ForwardedRaftLog {
    private final SyncWatch watch;
    private final LongConsumer onSync;

    /** @param onSync receives the duration of each flush in nanoseconds, after {@code watch} has counted it */
    TimedLog(RaftLog log, SyncWatch watch, LongConsumer onSync) {
        super(log);
        this.watch = watch;
        this.onSync = onSync;
    }

    @Override
    public LogAppendInfo appendAsLeader(Records records, int epoch) {
        watch.begin();
        try {
            return super.appendAsLeader(records, epoch);
        } finally {
            watch.end();
        }
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        watch.begin();
        try {
            return super.appendAsFollower(records, epoch);
        } finally {
            watch.end();
        }
    }

    @Override
    public void flush(boolean forceFlushActiveSegment) {
        long durationNs;
        watch.begin();
        try {
            super.flush(forceFlushActiveSegment);
        } finally {
            durationNs = watch.end();
        }
        watch.onSync(durationNs);
        onSync.accept(durationNs);
    }
}
