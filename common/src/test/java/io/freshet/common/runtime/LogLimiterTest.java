// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
    @Test
    void allowsOneMessagePerPeriodAtAnyClockOrigin() {
        for (long start : new long[] {0, -5, Long.MAX_VALUE - 5}) {
            LogLimiter limiter = new LogLimiter(Duration.ofNanos(10));
            assertThat(limiter.tryAcquire(start)).isTrue();
            assertThat(limiter.tryAcquire(start)).isFalse();
            assertThat(limiter.tryAcquire(start + 9)).isFalse();
            assertThat(limiter.tryAcquire(start + 10)).isTrue();
            assertThat(limiter.takeSuppressed()).isEqualTo(2);
            assertThat(limiter.takeSuppressed()).isZero();
        }
    }
}
