// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.rehearsal.OtherEngine.Content;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyedWorkloadTest {
    private final KeyedWorkload workload = new KeyedWorkload("t", 1, Randomness.secure());

    private void complete(long offset, String key, @Nullable String value) {
        byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
        workload.completed(new ProducerRecord<>("t", 0, key.getBytes(StandardCharsets.UTF_8), bytes), offset);
    }

    @Test
    void rowsAreComparedWithTheRecordsBeforeTheTablesOffsets() {
        complete(0, "a", "1");
        complete(1, "b", "2");
        complete(2, "c", "3");
        complete(3, "a", "4");
        complete(4, "b", null);
        complete(-1, "failed", "5");
        complete(6, "c", "not published yet");
        Map<Integer, Long> offsets = Map.of(0, 6L);
        Content right = new Content(offsets, Map.of("a", List.of("4"), "c", List.of("3"), "failed", List.of("5")));
        assertThat(workload.compare(right)).isEqualTo("3 keys match 5 acknowledged records");

        Content wrong = new Content(offsets, Map.of("a", List.of("1", "4"), "b", List.of("2")));
        assertThatThrownBy(() -> workload.compare(wrong))
                .hasMessage("3 keys differ from the acknowledged records: a has [1, 4] instead of [4],"
                        + " b has [2] instead of [], c has [] instead of [3]");
    }
}
