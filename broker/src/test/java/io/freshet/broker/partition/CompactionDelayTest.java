// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

/** Each segment has one offset. */
class CompactionDelayTest {
    private static final long DAY_MS = 86_400_000;
    private static final long DELAY_MS = 900_000;
    private static final Map<String, String> TUNED = Map.of("min.cleanable.dirty.ratio", "0.1");

    private final List<StreamSegment> segments = new ArrayList<>();
    private long nowMs = 100 * DAY_MS;
    private Lowered mark = new Lowered("topic", nowMs + DAY_MS);
    private final CompactionDelay delay = new CompactionDelay(
            (CleanablePartition) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {CleanablePartition.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "id" -> PartitionFixture.ID;
                        case "segments" ->
                            segments.stream()
                                    .skip((long) arguments[0])
                                    .limit((int) arguments[1])
                                    .toList();
                        default -> 0L;
                    }),
            new Clock() {
                @Override
                public long wallMs() {
                    return nowMs;
                }

                @Override
                public long nanoTime() {
                    return nowMs * 1_000_000;
                }
            });

    @Test
    void closedSegmentsWaitBrieflyAfterEachChange() {
        for (int i = 0; i < 5; i++) {
            add(400 << 20, 0, 0);
        }
        assertThat(uncleanableFrom(Map.of())).isZero();
        nowMs += DELAY_MS - 1;
        assertThat(uncleanableFrom(Map.of())).isZero();
        nowMs++;
        assertThat(uncleanableFrom(Map.of())).isEqualTo(4);

        mark = new Lowered("topic", nowMs + DAY_MS);
        assertThat(uncleanableFrom(Map.of())).isZero();
    }

    @Test
    void onlyALaterRecordClosesAnOldSegment() {
        add(2 << 20, 9, 8);
        assertThat(uncleanableFrom(TUNED)).isZero();
        add(2 << 20, 0, 0);
        assertThat(uncleanableFrom(TUNED)).isEqualTo(1);
    }

    @Test
    void aMergedSegmentBeyondTheLimitsIsClosed() {
        add(100, 30, 1);
        assertThat(uncleanableFrom(TUNED)).isEqualTo(1);
    }

    @Test
    void theMaximumLagAppliesToTheActiveSegment() {
        Map<String, String> configs = Map.of("max.compaction.lag.ms", "60000");
        add(2 << 20, 0, 0);
        assertThat(uncleanableFrom(configs)).isZero();
        nowMs += 60_001;
        assertThat(uncleanableFrom(configs)).isEqualTo(1);
    }

    private void add(long sizeBytes, int maxAgeDays, int minAgeDays) {
        long offset = segments.size();
        segments.add(new StreamSegment(
                1, offset, offset + 1, offset, sizeBytes, nowMs - maxAgeDays * DAY_MS, nowMs - minAgeDays * DAY_MS));
    }

    private long uncleanableFrom(Map<String, String> configs) {
        return delay.uncleanableFrom(mark, new LogConfig(configs));
    }
}
