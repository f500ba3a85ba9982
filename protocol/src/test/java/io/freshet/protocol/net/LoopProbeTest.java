// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopProbeTest implements Clock {
    private final List<Long> delaysMs = new ArrayList<>();
    private long nowMs;
    private long periodMs;
    private long produces;
    private final LoopProbe probe = new LoopProbe(
            (delayMs, task) -> {
                periodMs = delayMs;
                return () -> {};
            },
            this,
            2,
            () -> produces,
            delayNs -> delaysMs.add(delayNs / 1_000_000));

    @Test
    void itSamplesOftenOnlyWhileThereAreProduceRequests() {
        probe.start();
        runLate(0);
        assertThat(periodMs).isEqualTo(LoopProbe.IDLE_PERIOD_MS);
        produces++;
        for (int i = 0; i < 100; i++) {
            runLate(0);
            assertThat(periodMs).isEqualTo(2 * LoopProbe.PERIOD_MS);
        }
        runLate(0);
        assertThat(periodMs).isEqualTo(LoopProbe.IDLE_PERIOD_MS);
    }

    @Test
    void aLongDelayCountsOnceForEachMissedSample() {
        probe.start();
        produces++;
        runLate(3);
        runLate(45);
        assertThat(delaysMs).containsExactly(3L, 45L, 25L, 5L);
    }

    private void runLate(long delayMs) {
        nowMs += periodMs + delayMs;
        probe.run();
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }
}
