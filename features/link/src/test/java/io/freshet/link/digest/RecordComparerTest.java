// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.digest.RecordComparer.Result;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;

class RecordComparerTest {
    private final RecordComparer strict = new RecordComparer(false, entry -> false);
    private final RecordComparer compacted = new RecordComparer(true, entry -> false);

    @Test
    void recompressionIsNoDifference() {
        assertThat(strict.compare(log("abc"), log("abc", Compression.gzip().build()), 0, 3))
                .isEqualTo(new Result(3, -1, ""));
    }

    @Test
    void namesTheFirstDifferingOffsetInTheRange() {
        assertThat(strict.compare(log("abcd"), log("xbyz"), 1, 4).differingOffset())
                .isEqualTo(2);
        assertThat(strict.compare(log("abcd"), log("xbyz"), 1, 2)).isEqualTo(new Result(1, -1, ""));
    }

    @Test
    void onlyCompactionExcusesAMissingRecord() {
        assertThat(strict.compare(log("abc"), log("a c"), 0, 3))
                .isEqualTo(new Result(1, 1, "is missing at the source"));
        assertThat(compacted.compare(log("abc"), log("a c"), 0, 3)).isEqualTo(new Result(2, -1, ""));
        assertThat(compacted.compare(log("a c"), log("abc"), 0, 3))
                .isEqualTo(new Result(1, 1, "is missing in this cluster"));
    }

    private static List<RecordBatch> log(String values) {
        return log(values, Compression.NONE);
    }

    /** One batch with a record for each character but spaces. */
    private static List<RecordBatch> log(String values, Compression compression) {
        var builder = MemoryRecords.builder(ByteBuffer.allocate(256), compression, TimestampType.CREATE_TIME, 0);
        for (int i = 0; i < values.length(); i++) {
            if (values.charAt(i) != ' ') {
                builder.appendWithOffset(i, 1, null, new byte[] {(byte) values.charAt(i)});
            }
        }
        return List.of(builder.build().batches().iterator().next());
    }
}
