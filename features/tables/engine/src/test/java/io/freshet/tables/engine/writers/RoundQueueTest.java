// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundQueueTest {
    private final SteppedClock clock = new SteppedClock();

    /** A round lasts until the test runs it. */
    private final List<Runnable> started = new ArrayList<>();

    private final RoundQueue queue = new RoundQueue(started::add, 2, 3, clock);

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            queue.add(Duration.ZERO, slot -> {});
        }
    }

    private int startedAfter(long seconds) {
        clock.advanceSeconds(seconds);
        queue.startNext();
        return started.size();
    }

    @Test
    void stuckRoundsLoseTheirSlotsUpToTheMaximumOfThreads() {
        add(4);
        assertThat(startedAfter(34)).isEqualTo(2);
        assertThat(startedAfter(1)).isEqualTo(3);
        assertThat(startedAfter(600)).isEqualTo(3);

        started.get(2).run();
        assertThat(started).hasSize(4);
        assertThat(queue.hasWaiting()).isFalse();
    }

    @Test
    void aLongRoundHasTimeToCommitBeforeAnotherOneRunsBesideIt() {
        add(2);
        clock.advanceSeconds(600);
        add(1);
        assertThat(startedAfter(9)).isEqualTo(2);
        assertThat(queue.hasWaiting()).isTrue();
        assertThat(startedAfter(1)).isEqualTo(3);
    }
}
