// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DenialLogLimiterTest {
    private long nowNs;
    private final DenialLogLimiter denials = new DenialLogLimiter(new Clock() {
        @Override
        public long wallMs() {
            throw new AssertionError("durations are not for this clock");
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }
    });

    @Test
    void reportsTheSameRejectionOnceAMinuteWithTheNumberOfTheOthers() {
        assertThat(denials.logLine("a")).contains("a");
        assertThat(denials.logLine("a")).isEmpty();
        assertThat(denials.logLine("b")).contains("b");
        nowNs += TimeUnit.SECONDS.toNanos(59);
        assertThat(denials.logLine("a")).isEmpty();
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertThat(denials.logLine("a")).contains("a, and 2 times since it was last told");
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertThat(denials.logLine("a")).contains("a");
    }

    @Test
    void leavesOutWhatComesTooFastAndReportsIt() {
        for (int i = 0; i < DenialLogLimiter.MAX_PER_SECOND; i++) {
            assertThat(denials.logLine("name-" + i)).isPresent();
        }
        assertThat(denials.logLine("x")).isEmpty();
        assertThat(denials.logLine("y")).isEmpty();
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertThat(denials.logLine("z")).contains("z; 2 refusals before this one were left out");
        assertThat(denials.logLine("x")).contains("x");
    }
}
