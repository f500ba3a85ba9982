// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.membership.Lease;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.storage.StreamStorage;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Empties the WAL at shutdown. If the object store is unavailable, the records are recovered from the WAL instead. */
public final class LastUpload {
    private static final Logger LOG = LoggerFactory.getLogger(LastUpload.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TIMEOUT_AFTER_FAILED_HANDOVER = Duration.ofSeconds(5);

    private volatile Duration timeout = TIMEOUT;

    /** A failed handover has already waited for the same uploads. */
    public void onFailedHandover() {
        timeout = TIMEOUT_AFTER_FAILED_HANDOVER;
    }

    public void await(StreamStorage streams, Lease lease, Clock clock) {
        try {
            ControlledShutdown.await("the last upload", timeout, streams.uploadNow(), () -> !lease.isHeld(), clock);
        } catch (FreshetException e) {
            LOG.warn("The WAL was not fully uploaded before shutdown; the next start recovers it. {}", e.getMessage());
        }
    }
}
