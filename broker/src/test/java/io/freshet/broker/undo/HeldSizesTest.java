// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

class HeldSizesTest {
    @Test
    void tunedLogCompactionIsNotPostponed() {
        Map.of(
                        "max.compaction.lag.ms",
                        "86400000",
                        "segment.ms",
                        "100",
                        "segment.bytes",
                        "1048576",
                        "min.cleanable.dirty.ratio",
                        "0.01")
                .forEach((key, value) -> assertThat(HeldSizes.mayPostpone(new LogConfig(Map.of(key, value)), 1, 1))
                        .as(key)
                        .isFalse());
    }

    @Test
    void laterRecordsEndThePostponement() {
        LogConfig topic = new LogConfig(Map.of("segment.ms", "86400000"));
        assertThat(HeldSizes.mayPostpone(topic, 1_000, 1L << 30)).isTrue();
        assertThat(HeldSizes.mayPostpone(topic, 1_000, 2L << 30)).isFalse();
        assertThat(HeldSizes.mayPostpone(topic, 5L << 30, 9L << 30)).isTrue();
        assertThat(HeldSizes.mayPostpone(topic, 5L << 30, 10L << 30)).isFalse();
    }
}
