// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HeaderCountGuardTest {
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2, 3};

    /** Two records, each with {@code headerCount} headers. */
    private static MemoryRecords records(CompressionType codec, int headerCount) {
        Header[] headers = new Header[headerCount];
        Arrays.fill(headers, new RecordHeader("", (byte[]) null));
        SimpleRecord record = new SimpleRecord(1000, KEY, VALUE, headers);
        return MemoryRecords.withRecords(Compression.of(codec).build(), record, record);
    }

    private static MutableRecordBatch batchOf(MemoryRecords records) {
        return records.batches().iterator().next();
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void removesTheHeadersOfABatchAboveTheLimit(CompressionType codec) {
        MemoryRecords stripped = HeaderCountGuard.withoutExcess(records(codec, HeaderCountGuard.MAX_HEADERS / 2 + 1));

        batchOf(stripped).ensureValid();
        assertThat(stripped.records())
                .extracting(SimpleRecord::new)
                .containsExactly(new SimpleRecord(1000, KEY, VALUE), new SimpleRecord(1000, KEY, VALUE));
    }

    @Test
    void leavesABatchAtTheLimitUnchanged() {
        MutableRecordBatch batch = batchOf(records(CompressionType.ZSTD, HeaderCountGuard.MAX_HEADERS / 2));

        assertThat(HeaderCountGuard.withoutExcess(batch)).isSameAs(batch);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void unpackReversesPack(CompressionType codec) {
        MemoryRecords original = records(codec, 3);

        MemoryRecords packed = HeaderCountGuard.pack(batchOf(original));
        MemoryRecords unpacked = HeaderCountGuard.unpack(batchOf(packed));

        assertThat(packed.records()).allMatch(record -> record.headers().length == 1);
        batchOf(unpacked).ensureValid();
        assertThat(unpacked.records()).containsExactlyElementsOf(original.records());
    }

    @Test
    void rejectsABatchAboveTheLimitOnlyIfValidationWouldLoadItsHeaders() {
        BatchValidator validator = new BatchValidator(
                new TopicPartition("t", 0), Clock.system(), new RejectionCounters(new SimpleMeterRegistry()));
        MemoryRecords records = records(CompressionType.ZSTD, HeaderCountGuard.MAX_HEADERS / 2 + 1);
        LogConfig recompressing = new LogConfig(Map.of("compression.type", "lz4"));

        assertThatThrownBy(() -> validator.validate(records, AppendOrigin.CLIENT, recompressing, 0))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("headers");
        assertThat(validator
                        .validate(records, AppendOrigin.CLIENT, new LogConfig(Map.of()), 0)
                        .recordCount())
                .isEqualTo(2);
    }
}
