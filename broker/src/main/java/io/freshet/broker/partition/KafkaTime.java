// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import org.apache.kafka.common.utils.Time;

/** Adapts the runtime's clock for Kafka's libraries. Waiting is unsupported, because no user of this clock may block. */
public record KafkaTime(Clock clock) implements Time {
    @Override
    public long milliseconds() {
        return clock.wallMs();
    }

    @Override
    public long nanoseconds() {
        return clock.nanoTime();
    }

    @Override
    public void sleep(long ms) {
        throw new UnsupportedOperationException("Sleeping is not allowed on this code path");
    }
}
