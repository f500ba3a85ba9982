// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(100, 1_000);
    private final Randomness randomness = new Random(1)::nextLong;

    @Test
    void theDelayDoublesUpToTheMaximum() {
        assertThat(IntStream.rangeClosed(1, 6).mapToLong(backoff::delayMs))
                .containsExactly(100L, 200L, 400L, 800L, 1_000L, 1_000L);
    }

    @Test
    void manyFailuresDoNotOverflow() {
        assertThat(IntStream.of(31, 57, 63, 64, 65, Integer.MAX_VALUE).mapToLong(backoff::delayMs))
                .containsOnly(1_000L);
        assertThat(new Backoff(0, 0).fullJitterMs(100, randomness)).isZero();
    }

    @Test
    void jitterCoversItsRange() {
        LongSummaryStatistics full = LongStream.range(0, 10_000)
                .map(i -> backoff.fullJitterMs(2, randomness))
                .summaryStatistics();
        LongSummaryStatistics equal = LongStream.range(0, 10_000)
                .map(i -> backoff.equalJitterMs(2, randomness))
                .summaryStatistics();

        assertThat(new long[] {full.getMin(), full.getMax()}).containsExactly(0, 200);
        assertThat(new long[] {equal.getMin(), equal.getMax()}).containsExactly(100, 200);
    }
}
