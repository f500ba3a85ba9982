// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

class ConfigPlanTest {
    private static ConfigEntry explicit(String key, String value) {
        return entry(key, value, ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }

    private static ConfigEntry inherited(String key, String value) {
        return entry(key, value, ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);
    }

    private static ConfigEntry entry(String key, String value, ConfigEntry.ConfigSource source) {
        return new ConfigEntry(key, value, source, false, false, List.of(), ConfigEntry.ConfigType.UNKNOWN, "");
    }

    private static ConfigPlan plan(Map<String, String> own, ConfigEntry... source) {
        return ConfigPlan.of(new Config(List.of(source)), own, new LogConfig(own).values());
    }

    @Test
    void copiesDefaultsOnlyWhereTheyMatterAndDiffer() {
        ConfigPlan plan = plan(
                Map.of(),
                inherited("retention.ms", "-1"),
                inherited("cleanup.policy", "delete"),
                inherited("segment.ms", "5"));

        assertThat(plan.set()).isEqualTo(Map.of("retention.ms", "-1"));
        assertThat(plan(plan.set(), inherited("retention.ms", "-1")).operations())
                .isEmpty();
    }

    @Test
    void neverSetsOrRemovesKeysOfFreshet() {
        ConfigPlan plan = plan(
                Map.of("table.enable", "true", "wal.lane", "fast", "segment.ms", "5"),
                inherited("segment.ms", "9"),
                explicit("table.enable", "false"),
                explicit("wal.lane", "other"));

        assertThat(plan.set()).isEmpty();
        assertThat(plan.remove()).containsExactly("segment.ms");
        assertThat(plan.skipped()).containsExactly("table.enable", "wal.lane");
    }

    @Test
    void keepsAKeyThatAnOlderSourceDoesNotKnow() {
        assertThat(plan(Map.of("errors.deadletterqueue.group.enable", "true")).operations())
                .isEmpty();
    }

    @Test
    void listsWhatIsUnknownOrInvalidAndCopiesTheRest() {
        ConfigPlan plan = plan(
                Map.of(),
                explicit("vendor.tier", "hot"),
                explicit("segment.bytes", "100"),
                explicit("remote.storage.enable", "true"),
                explicit("cleanup.policy", "compact"));

        assertThat(plan.set()).isEqualTo(Map.of("cleanup.policy", "compact"));
        assertThat(plan.skipped()).containsExactly("remote.storage.enable", "segment.bytes", "vendor.tier");
    }

    @Test
    void translatesTheTimestampLimitOfOldSources() {
        assertThat(plan(Map.of(), inherited("message.timestamp.difference.max.ms", "7"))
                        .set())
                .isEqualTo(Map.of("message.timestamp.before.max.ms", "7", "message.timestamp.after.max.ms", "7"));
    }
}
