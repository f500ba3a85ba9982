// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    private long nowNs;
    private final Refusals refusals = new Refusals(new Clock() {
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
    void tellsTheSameRefusalOnceAMinuteWithTheNumberOfTheOthers() {
        assertThat(refusals.tell("a")).contains("a");
        assertThat(refusals.tell("a")).isEmpty();
        assertThat(refusals.tell("b")).contains("b");
        nowNs += TimeUnit.SECONDS.toNanos(59);
        assertThat(refusals.tell("a")).isEmpty();
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertThat(refusals.tell("a")).contains("a, and 2 times since it was last told");
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertThat(refusals.tell("a")).contains("a");
    }

    @Test
    void leavesOutWhatComesTooFastAndSaysSo() {
        for (int i = 0; i < Refusals.MOST_PER_SECOND; i++) {
            assertThat(refusals.tell("name-" + i)).isPresent();
        }
        assertThat(refusals.tell("x")).isEmpty();
        assertThat(refusals.tell("y")).isEmpty();
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertThat(refusals.tell("z")).contains("z; 2 refusals before this one were left out");
        assertThat(refusals.tell("x")).contains("x");
    }
}
