// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import java.time.Duration;
import org.slf4j.Logger;

/** Rate-limits the warnings about one subject. Thread-safe. */
final class Warnings {
    private final Logger log;
    private final Clock clock;
    private final LogLimiter limiter = new LogLimiter(Duration.ofMinutes(10));

    Warnings(Logger log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    void warn(String message) {
        if (limiter.tryAcquire(clock.nanoTime())) {
            log.warn("{}. This warning is logged at most every 10 minutes", message);
        } else {
            log.debug("{}", message);
        }
    }
}
