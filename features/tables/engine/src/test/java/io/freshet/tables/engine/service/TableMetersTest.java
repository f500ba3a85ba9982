// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.CommitReport;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class TableMetersTest {
    @Test
    void skippedRecordsAreCounted() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (TableMeters meters = new TableMeters(registry, Clock.system(), "orders")) {
            meters.committed(new CommitReport(0, 0, 0, 0, 3));
            assertThat(registry.get("freshet.table.skipped.records").counter().count())
                    .isEqualTo(3);
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
