// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.admin.BrokerConfigs;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicDefaultsTest {
    @ParameterizedTest
    @CsvSource({
        "log.retention.hours,   -1, retention.ms,    -1",
        "log.retention.hours,   -2, retention.ms,    -1",
        "log.retention.minutes, -1, retention.ms,    -1",
        "log.retention.ms,      -1, retention.ms,    -1",
        "log.retention.ms,      -5, retention.ms,    -1",
        "log.retention.hours,   24, retention.ms,    86400000",
        "log.retention.minutes,  3, retention.ms,    180000",
        "log.retention.bytes,   -1, retention.bytes, -1",
        "log.roll.hours,         2, segment.ms,      7200000",
        "log.roll.jitter.hours,  0, segment.jitter.ms, 0",
        "log.cleaner.min.compaction.lag.ms, 0, min.compaction.lag.ms, 0",
        "log.segment.delete.delay.ms, 0, file.delete.delay.ms, 0",
        "log.local.retention.ms, -2, local.retention.ms, -2",
    })
    void aBrokersTimesAndSizesAreTopicsDefaults(String name, String value, String topicName, String topicValue) {
        Map<String, String> file = Map.of(name, value);

        TopicDefaults.check(List.of(file));
        Map<String, String> defaults = TopicDefaults.of(List.of(file));

        assertThat(defaults).containsExactly(Map.entry(topicName, topicValue));
        assertThat(LogConfig.fromProps(defaults, new Properties()).originals()).containsEntry(topicName, topicValue);
    }

    @Test
    void theControllerKnowsTheSameDefaults() {
        Map<String, ConfigEntry> effective = BrokerConfigs.schema(KafkaSettings.DEFINITION)
                .resolveEffectiveTopicConfigs(Map.of("log.retention.hours", -1), Map.of(), Map.of(), Map.of());

        assertThat(effective.get("retention.ms")).extracting(ConfigEntry::value).isEqualTo("-1");
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours,       0, Use -1",
        "log.retention.ms,          0, Use -1",
        "log.roll.ms,               0, segment.ms",
        "log.roll.ms,              -1, segment.ms",
        "log.roll.jitter.ms,       -1, segment.jitter.ms",
        "log.flush.interval.ms,    -1, flush.ms",
    })
    void whatTopicsCannotHaveIsRejectedAtTheStart(String name, String value, String hint) {
        assertThatThrownBy(() -> TopicDefaults.check(List.of(Map.of(name, value))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(name + "=" + value)
                .hasMessageContaining(hint);
    }
}
