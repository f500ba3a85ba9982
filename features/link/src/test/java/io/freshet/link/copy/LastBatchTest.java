// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import static org.apache.kafka.common.record.internal.ControlRecordType.ABORT;
import static org.apache.kafka.common.record.internal.ControlRecordType.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;

class LastBatchTest {
    @Test
    void markersOfDifferentCoordinatorsAreEqualOnlyIfTheirTypesAre() {
        assertThat(LastBatch.haveEqualRecords(marker(1, COMMIT), marker(2, COMMIT)))
                .isTrue();
        assertThat(LastBatch.haveEqualRecords(marker(1, COMMIT), marker(1, ABORT)))
                .isFalse();
    }

    private static RecordBatch marker(int writer, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(writer, writer, (short) 0, new EndTransactionMarker(type, writer))
                .firstBatch();
    }
}
