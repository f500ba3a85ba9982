// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.lineage;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Rate-limits the warnings about one subject. Thread-safe. */
final class Warnings {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Logger log;
    private final Clock clock;
    private @Nullable Long warnedNanos;

    Warnings(Logger log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    synchronized void warn(String message) {
        if (warnedNanos == null || clock.nanoTime() - warnedNanos >= INTERVAL_NANOS) {
            warnedNanos = clock.nanoTime();
            log.warn("{}. This warning is logged at most every 10 minutes", message);
        } else {
            log.debug("{}", message);
        }
    }
}
