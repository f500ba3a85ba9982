// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class RetentionGuardsTest {
    @Test
    void theLowestNeededOffsetWins() {
        TopicPartition partition = new TopicPartition("orders", 0);
        RetentionGuards guards = new RetentionGuards();
        assertThat(guards.neededFrom(partition)).isEqualTo(Long.MAX_VALUE);

        guards.add(any -> 70);
        guards.add(any -> 30);
        guards.add(unguarded -> Long.MAX_VALUE);

        assertThat(guards.neededFrom(partition)).isEqualTo(30);
    }
}
