// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

class TableKeysTest {
    @Test
    void namesOfAutoMqMeanTheSame() {
        assertThat(TableKeys.settings(Map.of(
                        "retention.ms", "1",
                        "automq.table.topic.enable", "true",
                        "automq.table.topic.commit.interval.ms", "300000",
                        "automq.table.topic.id.columns", "[region, name]",
                        "automq.table.topic.upsert.enable", "true",
                        "automq.table.topic.namespace", "theirs",
                        "table.namespace", "ours")))
                .isEqualTo(Map.of(
                        "table.enable", "true",
                        "table.lag.ms", "300000",
                        "table.key.columns", "region, name",
                        "table.mode", "upsert",
                        "table.namespace", "ours"));
    }

    @Test
    void whatNobodyKnowsIsRejected() {
        TableKeys.checkTypes(Map.of("table.enable", "true", "table.lag.ms", "5"));
        assertThatThrownBy(() -> TableKeys.checkTypes(Map.of("table.enabled", "true")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("did you mean 'table.enable'?");
        assertThatThrownBy(() -> TableKeys.checkTypes(
                        TableKeys.settings(Map.of("automq.table.topic.expire.snapshot.enabled", "true"))))
                .hasMessageContaining("automq.table.topic.expire.snapshot.enabled");
        assertThatThrownBy(() -> TableKeys.checkTypes(Map.of("table.enable", "yes")))
                .isInstanceOf(ConfigException.class);
    }
}
