// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class RecordPoliciesTest {
    @Test
    void aBatchPassesThePoliciesOfEverySourceThatHasOneForItsTopic() {
        List<String> applied = new ArrayList<>();
        RecordPolicies policies = new RecordPolicies();
        policies.add(topic -> topic.startsWith("a") ? records -> applied.add("first " + topic) : null);
        policies.add(topic -> topic.endsWith("b") ? records -> applied.add("second " + topic) : null);

        for (String topic : List.of("a", "b", "ab")) {
            requireNonNull(policies.apply(topic)).require(MemoryRecords.EMPTY);
        }

        assertThat(applied).containsExactly("first a", "second b", "first ab", "second ab");
        assertThat(policies.apply("c")).isNull();
    }
}
