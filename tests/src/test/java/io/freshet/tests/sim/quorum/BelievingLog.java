// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.metadata.log.MetadataLog;
import org.apache.kafka.server.common.OffsetAndEpoch;

/** A log that accepts, without verification, any state that claims to be derived from it. */
public final class BelievingLog extends WatchedLog {
    public BelievingLog(MetadataLog real) {
        super(real, batch -> {});
    }

    @Override
    public boolean has(OffsetAndEpoch record) {
        return true;
    }

    @Override
    public boolean contradicts(OffsetAndEpoch record) {
        return false;
    }
}
