// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class CounterRelayTest {
    @Test
    void eachIncreaseIsAddedOnceToTheServersOwnCount() {
        MeterRegistry child = new SimpleMeterRegistry();
        MeterRegistry server = new SimpleMeterRegistry();
        CounterRelay relay = new CounterRelay(child);
        server.counter("requests", "op", "put").increment(100);

        for (int amount : new int[] {3, 0, 4}) {
            child.counter("requests", "op", "put").increment(amount);
            relay.increases().forEach(increase -> increase.addTo(server));
        }

        assertThat(server.counter("requests", "op", "put").count()).isEqualTo(107);
    }
}
