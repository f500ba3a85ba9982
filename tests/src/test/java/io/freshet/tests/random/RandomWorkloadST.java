// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Light seeds of {@link RandomWorkload}. They cause no client errors on Kafka, so they run only on Freshet. */
@Slow.Storage
class RandomWorkloadST {
    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /** 16 producers write tiny records to 746 partitions, beside DeleteRecords requests. */
    private static final long QUIET_PARTITIONS = 25_688;

    /** 46 consumers of large records stall at the minimum memory limit, beside a {@code compact,delete} topic. */
    private static final long STALLED_CONSUMERS = 59_078;

    /** Three brokers on the replicated WAL move partitions under large records, transactions and a share group. */
    private static final long DEFAULT_WAL = 5;

    /** {@code -Dfreshet.workload.seed} and {@code -Dfreshet.workload.seeds} select the first of other seeds, and their number. */
    static LongStream seeds() {
        Long first = Long.getLong("freshet.workload.seed");
        return first == null
                ? LongStream.of(QUIET_PARTITIONS, STALLED_CONSUMERS, DEFAULT_WAL)
                : LongStream.range(first, first + Long.getLong("freshet.workload.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theWorkloadStaysWithinItsBounds(long seed, @TempDir Path directory) {
        // The nodes inherit the level. Tracking every buffer would distort their memory usage.
        String level = System.setProperty(LEAK_DETECTION, "simple");
        try {
            Plan plan = Plan.draw(seed);
            // CI has time for the damage of one seed.
            Damage damage = seed == QUIET_PARTITIONS || seed == DEFAULT_WAL ? Damage.NONE : Damage.draw(plan);
            assertThat(RandomWorkload.run(plan, damage, directory, false)).isEmpty();
        } finally {
            System.setProperty(LEAK_DETECTION, Objects.requireNonNullElse(level, "simple"));
        }
    }
}
