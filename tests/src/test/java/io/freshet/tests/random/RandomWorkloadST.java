// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Slow;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Light seeds of {@link RandomWorkload}. They cause no client errors on Kafka, so they run only on Freshet. */
@Slow.Storage
class RandomWorkloadST {
    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /** 16 producers write tiny records to 746 partitions, beside DeleteRecords requests. */
    private static final long QUIET_PARTITIONS = 25_688;

    /** 46 consumers of large records stall at the minimum memory limit, beside a {@code compact,delete} topic. */
    private static final long STALLED_CONSUMERS = 59_078;

    @ParameterizedTest
    @ValueSource(longs = {QUIET_PARTITIONS, STALLED_CONSUMERS})
    void theWorkloadStaysWithinItsBounds(long seed, @TempDir Path directory) {
        // The nodes inherit the level. Tracking every buffer would distort their memory usage.
        String level = System.setProperty(LEAK_DETECTION, "simple");
        try {
            assertThat(RandomWorkload.run(seed, directory, false)).isEmpty();
        } finally {
            System.setProperty(LEAK_DETECTION, Objects.requireNonNullElse(level, "simple"));
        }
    }
}
