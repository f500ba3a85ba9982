// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SourceEndTest implements Clock {
    private final SourceEnd end = new SourceEnd(this);
    private long seconds;

    @Test
    void aConsumerWaitsForAsLongAsTheSourceIsSilent() {
        assertThat(end.mayReach(50)).isTrue();
        end.reported(10);
        assertThat(end.mayReach(50)).isTrue();
        seconds += 3_600;
        end.reported(5);
        assertThat(end.mayReach(50)).isTrue();
    }

    @Test
    void anOffsetThatTheSourceDoesNotReachIsOutOfRange() {
        end.reported(10);
        assertThat(end.mayReach(50)).isTrue();
        seconds += 30;
        end.reported(11);
        assertThat(end.mayReach(50)).isFalse();
        assertThat(end.mayReach(60)).as("not asked for before the report").isTrue();
        end.reported(50);
        assertThat(end.mayReach(50)).isTrue();
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
