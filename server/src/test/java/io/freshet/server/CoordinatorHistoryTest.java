// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinatorHistoryTest {
    private long nowMs;
    private boolean isBehind;

    @ParameterizedTest
    @ValueSource(strings = {"__consumer_offsets", "__transaction_state"})
    void compactionWaitsUpToAnHourForABrokerThatIsBehind(String topic) {
        CoordinatorHistory history = new CoordinatorHistory(1000, () -> nowMs, () -> isBehind);
        LogConfig config = new LogConfig(Map.of());
        assertThat(history.keep(topic, config).compactionLagMs).isEqualTo(1000);
        isBehind = true;
        assertThat(history.keep(topic, config).compactionLagMs).isEqualTo(3_601_000);
        assertThat(history.keep("orders", config)).isSameAs(config);
        isBehind = false;
        nowMs = 999;
        assertThat(history.keep(topic, config).compactionLagMs).isEqualTo(3_601_000);
        nowMs = 1000;
        assertThat(history.keep(topic, config).compactionLagMs).isEqualTo(1000);
    }
}
