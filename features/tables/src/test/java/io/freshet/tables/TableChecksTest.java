// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TopicTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Twenty tables that take a second each. The last one rejects every schema. */
class TableChecksTest implements Clock {
    private final TableChecks checks = new TableChecks(this, Duration.ofSeconds(8));
    private final List<TopicTable> tables = IntStream.range(0, 20)
            .mapToObj(i -> new TopicTable("t" + i, "id" + i, Map.of()))
            .toList();
    private Duration now = Duration.ZERO;
    private String hungTopic = "";

    @Test
    void retriesContinueUntilTheLastTableIsChecked() {
        assertThatThrownBy(() -> check("a")).hasMessageContaining(" 8 of 20");
        assertThatThrownBy(() -> check("b")).hasMessageContaining(" 8 of 20");
        assertThatThrownBy(() -> check("a")).hasMessageContaining("16 of 20");
        assertThat(check("a").orElseThrow()).contains("topic t19");

        now = now.plusHours(1);
        assertThatThrownBy(() -> check("b")).hasMessageContaining(" 8 of 20");
    }

    @Test
    void aCatalogThatHangsRejectsNothing() {
        hungTopic = "t1";
        assertThat(check("a")).isEmpty();
        assertThat(now).hasSeconds(8);
    }

    private Optional<String> check(String schema) {
        return checks.rejection(schema, tables, (table, timeout) -> {
            if (table.topic().equals(hungTopic)) {
                now = now.plus(timeout);
                throw new FreshetException(ErrorKind.UNAVAILABLE, "Timed out");
            }
            now = now.plusSeconds(1);
            return table.topic().equals("t19") ? Optional.of("Wrong type") : Optional.empty();
        });
    }

    @Override
    public long wallMs() {
        return now.toMillis();
    }

    @Override
    public long nanoTime() {
        return now.toNanos();
    }
}
