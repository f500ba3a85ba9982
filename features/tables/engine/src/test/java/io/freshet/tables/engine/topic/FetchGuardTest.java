// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class FetchGuardTest {
    private static MemoryRecords batch(long offset, int records, int valueBytes, int headerCount) {
        Header[] headers = new Header[headerCount];
        Arrays.fill(headers, new RecordHeader("", null));
        SimpleRecord[] all = new SimpleRecord[records];
        Arrays.fill(all, new SimpleRecord(1, null, new byte[valueBytes], headers));
        return MemoryRecords.withTransactionalRecords(offset, Compression.gzip().build(), 7, (short) 0, 0, 0, all);
    }

    private static PartitionData partition(MemoryRecords... batches) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        Arrays.stream(batches).forEach(batch -> bytes.put(batch.buffer()));
        return new PartitionData().setRecords(MemoryRecords.readableRecords(bytes.flip()));
    }

    private static void bound(PartitionData... partitions) {
        new FetchGuard(100_000, 50_000, 10)
                .bound(new FetchResponseData()
                        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partitions)))));
    }

    private static Iterable<? extends RecordBatch> batches(PartitionData partition) {
        return ((MemoryRecords) partition.records()).batches();
    }

    @Test
    void cutsOffTheBatchesThatExceedTheLimitTogether() {
        PartitionData first = partition(batch(0, 1, 60_000, 0), batch(1, 1, 60_000, 0), batch(2, 1, 1, 0));
        PartitionData second = partition(batch(0, 1, 60_000, 0));
        bound(first, second);

        assertThat(batches(first)).extracting(RecordBatch::baseOffset).containsExactly(0L);
        assertThat(batches(second)).isEmpty();
    }

    @Test
    void severalBatchesHaveALowerLimitThanOne() {
        PartitionData partition = partition(batch(0, 1, 20_000, 0), batch(1, 1, 20_000, 0), batch(2, 1, 20_000, 0));
        bound(partition);

        assertThat(batches(partition)).extracting(RecordBatch::baseOffset).containsExactly(0L, 1L);
    }

    @Test
    void countsOnlyTheRecordsOfOnePoll() {
        MemoryRecords many = batch(0, 1_000, 1_000, 2);
        PartitionData partition = partition(many);
        bound(partition);

        assertThat(partition.records()).isEqualTo(many);
    }

    @Test
    void aPlaceholderKeepsTheOffsetsAndTheTransactionOfAnOversizedBatch() {
        for (MemoryRecords oversized : List.of(batch(5, 3, 1, 200), batch(5, 3, 200_000, 0))) {
            PartitionData partition = partition(oversized, batch(8, 1, 1, 0));
            bound(partition);

            assertThat(batches(partition)).singleElement().satisfies(batch -> {
                assertThat(List.of(batch.baseOffset(), batch.lastOffset(), batch.producerId()))
                        .containsExactly(5L, 7L, 7L);
                assertThat(batch.isTransactional()).isTrue();
                assertThat(batch.countOrNull()).isOne();
            });
        }
    }
}
