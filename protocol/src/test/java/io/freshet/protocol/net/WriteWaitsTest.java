// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.protocol.ConnectedClient.Waits;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WriteWaitsTest {
    private final WriteWaits waits = new WriteWaits();
    private long nowMs;

    @Test
    void fullBatchesCountOnlyForABackloggedPartitionAtTheClientsMaximum() {
        assertThat(window(500, 5, i -> produce(0, 16, 1_000)).fullBatches()).isGreaterThan(0.95);
        assertThat(window(500, 5, i -> produce(0, 1, 20_000)).fullBatches()).isGreaterThan(0.95);
        assertThat(window(100, 1, i -> produce(i, 100, 10)).fullBatches()).isEqualTo(1);
        assertThat(window(500, 5, i -> produce(i % 16, 16, 1_000)).fullBatches())
                .isZero();
        assertThat(window(500, 5, i -> produce(0, 12, 1_000)).fullBatches()).isZero();
        assertThat(window(900, 9, i -> produce(0, 16, 1_000)).fullBatches()).isZero();
        assertThat(window(250, 5, i -> produce(0, 16, 1_000)).fullBatches()).isEqualTo(0.5);
    }

    @Test
    void aSynchronousProducerNeverHasSeveralRecordsInFlight() {
        assertThat(window(90, 1, i -> produce(i, 1, 10))).isEqualTo(new Waits(0, 0.9, 0, 0, 0, false, 200, 0, ""));
        assertThat(window(90, 2, i -> produce(i, 1, 10)).sendsSeveralRecords()).isTrue();
        assertThat(window(90, 1, i -> produce(i, i == 7 ? 2 : 1, 10)).sendsSeveralRecords())
                .isTrue();
    }

    @Test
    void onlyCommitsThatAdvanceByOneOffsetCount() {
        assertThat(window(100, 1, i -> commit(i % 4, i / 4)).singleCommits()).isEqualTo(0.98);
        assertThat(waits.classify(commit(0, 49))).isNull();
        assertThat(waits.classify(commit(0, 60))).isNull();
    }

    @Test
    void stallsAndOldWindowsDoNotCount() {
        assertThat(window(3_000, 1, i -> produce(0, 1, 10)).singleRecords()).isZero();
        assertThat(waits.lastWindow(nowMs + WriteWaits.WINDOW_MS)).isNull();
    }

    @Test
    void invalidBatchesAreLeftToTheHandler() {
        assertThat(waits.classify(produce(0, null))).isNotNull();
        for (int bytes = 0; bytes < 70; bytes++) {
            assertThat(waits.classify(produce(0, MemoryRecords.readableRecords(ByteBuffer.allocate(bytes)))))
                    .isNotNull();
        }
    }

    /** Completes a request every 100 ms. */
    private Waits window(long waitMs, int inFlight, IntFunction<AbstractRequest> requests) {
        for (int i = 0; i < WriteWaits.WINDOW_MS / 100; i++, nowMs += 100) {
            WriteWaits.Kind kind = waits.classify(requests.apply(i));
            if (kind != null) {
                waits.completed(kind, waitMs * 1_000_000, inFlight, nowMs);
            }
        }
        return Objects.requireNonNull(waits.lastWindow(nowMs));
    }

    private static ProduceRequest produce(int partition, int records, int recordBytes) {
        var batch = Collections.nCopies(records, new SimpleRecord(new byte[recordBytes]));
        return produce(partition, MemoryRecords.withRecords(Compression.NONE, batch.toArray(SimpleRecord[]::new)));
    }

    private static ProduceRequest produce(int partition, @Nullable MemoryRecords records) {
        var batch = new ProduceRequestData.PartitionProduceData()
                .setIndex(partition)
                .setRecords(records);
        var data = new ProduceRequestData().setAcks((short) -1);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName("t").setPartitionData(List.of(batch)));
        return new ProduceRequest(data, (short) 9);
    }

    private static OffsetCommitRequest commit(int partition, long offset) {
        var committed = new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset);
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName("t")
                .setPartitions(List.of(committed));
        return new OffsetCommitRequest(new OffsetCommitRequestData().setTopics(List.of(topic)), (short) 8);
    }
}
