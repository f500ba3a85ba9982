// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.common.stream.LeaderEras;
import io.freshet.metadata.log.MetadataLog;
import java.util.List;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** A log in which unclean elections do not start a new era, so the data that they discard looks like the remains of a clean election. */
public final class TimelessLog extends WatchedLog {
    /** The upper half of an era is reserved for rebuilt metadata, under which nothing counts as discarded. */
    private static final int HALF_ERA = LeaderEras.next(0) / 2;

    public TimelessLog(MetadataLog real) {
        super(real, batch -> {});
    }

    @Override
    public long append(int leaderEpoch, List<ApiMessageAndVersion> records) {
        for (ApiMessageAndVersion record : records) {
            if (record.message() instanceof PartitionRecord partition
                    && partition.leaderEpoch() > 0
                    && partition.leaderEpoch() == LeaderEras.firstValid(partition.leaderEpoch())) {
                partition.setLeaderEpoch(partition.leaderEpoch() - HALF_ERA);
            }
        }
        return super.append(leaderEpoch, records);
    }
}
