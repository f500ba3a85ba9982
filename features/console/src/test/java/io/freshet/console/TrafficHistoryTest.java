// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private final Time time = new Time();
    private final List<TopicTraffic> topics = new ArrayList<>();
    private final TrafficHistory history = new TrafficHistory(() -> topics, time);

    private static final class Time implements Clock {
        long nowMs = 60_000_000;

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }
    }

    private TopicTraffic topic(int number) {
        TopicTraffic topic = new TopicTraffic(new Uuid(1, number), "t" + number);
        topics.add(topic);
        return topic;
    }

    private void pass(int samples, Runnable each) {
        for (int i = 0; i < samples; i++) {
            each.run();
            time.nowMs += TrafficHistory.SAMPLE_MS;
            history.sample();
        }
    }

    @Test
    void aSteadyStreamIsAFlatLineOverEachSpan() {
        TopicTraffic busy = topic(0);
        pass(2000, () -> busy.appended(5_000, 10));
        assertThat(history.rates(new Uuid(1, 0)).bytesIn()).isCloseTo(1000, within(1.0));
        assertThat(history.rates(new Uuid(1, 0)).recordsIn()).isCloseTo(2, within(0.1));
        TrafficHistory.Traffic hour = history.hour();
        assertThat(hour.in().values()).hasSize(240).containsOnly(1000);
        assertThat(history.hour(new Uuid(1, 0)).in().values()).hasSize(240).containsOnly(1000);
        assertThat(history.day().in().values()).hasSize(166);
        assertThat(history.day().in().values()[100]).isEqualTo(1000);
    }

    @Test
    void aPauseLeavesAGapAndNoOldValues() {
        TopicTraffic busy = topic(0);
        pass(300, () -> busy.appended(5_000, 1));
        time.nowMs += TimeUnit.MINUTES.toMillis(30);
        pass(12, () -> {});
        float[] values = history.hour().in().values();
        assertThat(values[values.length - 1]).isZero();
        assertThat(values[values.length - 60]).isZero();
        assertThat(values[1]).isEqualTo(1000);
    }

    @Test
    void onlyTheBusiestTopicsHaveAHistory() {
        for (int i = 0; i < TrafficHistory.BUSIEST + 50; i++) {
            topic(i);
        }
        pass(
                20,
                () -> topics.forEach(topic ->
                        topic.appended((int) (1_000 + 10 * topic.topicId().getLeastSignificantBits()), 1)));
        assertThat(history.hour(new Uuid(1, 0)).in().values()).isEmpty();
        assertThat(history.hour(new Uuid(1, TrafficHistory.BUSIEST + 49)).in().values())
                .isNotEmpty();
    }

    @Test
    void sumsFitStepsOfDifferentNodesTogether() {
        TimeSeries sum = TimeSeries.sum(List.of(
                new TimeSeries(15, 10, new float[] {1, 2, 3}), new TimeSeries(15, 11, new float[] {10, 20, 30})));
        assertThat(sum.firstStep()).isEqualTo(10);
        assertThat(sum.values()).containsExactly(1, 12, 23, 30);
    }
}
