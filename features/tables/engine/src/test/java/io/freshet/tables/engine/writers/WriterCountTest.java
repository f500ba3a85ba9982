// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.split.Writers;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriterCountTest {
    private static final Duration LAG = Duration.ofSeconds(10);

    private final WriterCount count = new WriterCount(LAG, new WriterCount.Limits(1, Integer.MAX_VALUE));

    private static Map<Integer, Long> backlog(long offsets, int partitions) {
        return IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(partition -> partition, partition -> offsets / partitions));
    }

    private void observe(long offsets, int writers, long writingMs, long committingMs) {
        count.observe(
                new Writers.Work(offsets, writers, Duration.ofMillis(writingMs), Duration.ofMillis(committingMs)));
    }

    @Test
    void writersFollowTheBacklogAndTheMeasuredThroughput() {
        observe(100_000, 2, 5_000, 0);

        assertThat(count.wanted(backlog(40_000, 16))).isOne();
        assertThat(count.wanted(backlog(100_000, 16))).isEqualTo(3);
        assertThat(count.demand(backlog(100_000, 16))).isEqualTo(2.5);
        assertThat(count.wanted(backlog(1_600, 16))).isOne();
    }

    @Test
    void slowCommitsLeaveLessTimeForWriting() {
        observe(100_000, 2, 5_000, 4_000);

        assertThat(count.wanted(backlog(40_000, 16))).isEqualTo(2);
    }

    @Test
    void theFixedCostOfSmallCommitsIsNotTakenForLowThroughput() {
        observe(3, 1, 4_000, 0);
        observe(500, 1, 300, 0);

        assertThat(count.wanted(backlog(160_000, 16))).isOne();
    }

    @Test
    void aSmallBacklogHasOneWriterEvenIfTheTargetIsUnattainable() {
        WriterCount hurried = new WriterCount(Duration.ofMillis(1), new WriterCount.Limits(1, 100));
        hurried.observe(new Writers.Work(100, 1, Duration.ofSeconds(20), Duration.ofSeconds(5)));

        assertThat(hurried.wanted(backlog(1_000, 10))).isOne();
        assertThat(hurried.wanted(Map.of())).isOne();
    }

    @Test
    void partitionsAndSettingsLimitTheWriters() {
        WriterCount limited = new WriterCount(LAG, new WriterCount.Limits(3, 5));

        assertThat(count.wanted(backlog(Long.MAX_VALUE, 4))).isEqualTo(4);
        assertThat(limited.wanted(backlog(Long.MAX_VALUE, 16))).isEqualTo(5);
        assertThat(limited.demand(backlog(Long.MAX_VALUE, 16))).isEqualTo(5);
        assertThat(limited.wanted(backlog(16, 16))).isEqualTo(3);
        assertThat(limited.wanted(backlog(16, 2))).isEqualTo(2);
    }
}
