// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TimeSeriesTest {
    private static final long STEP_MS = 15_000;
    private static final TimeSeries RECENT = new TimeSeries(STEP_MS, 1_000_000, new float[] {1, 2});

    @Test
    void aBrokerWithoutAHistoryDoesNotExtendTheSumBackTo1970() {
        TimeSeries sum =
                TimeSeries.sum(List.of(TimeSeries.sum(List.of()), new TimeSeries.Ring(STEP_MS, 1).perSecond(), RECENT));

        assertThat(sum.firstStep()).isEqualTo(RECENT.firstStep());
        assertThat(sum.stepMs()).isEqualTo(STEP_MS);
        assertThat(sum.values()).containsExactly(1, 2);
    }

    @Test
    void theSumIsBoundedIfAClockIsWrong() {
        TimeSeries sum = TimeSeries.sum(List.of(new TimeSeries(STEP_MS, 7, new float[] {5}), RECENT));

        assertThat(sum.values().length).isEqualTo(TimeSeries.MAX_SUMMED_STEPS);
        assertThat(sum.values()).endsWith(1, 2);
    }
}
