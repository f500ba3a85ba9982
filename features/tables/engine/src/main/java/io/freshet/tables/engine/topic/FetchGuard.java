// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import io.freshet.common.runtime.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that a consumer needs for a Fetch response. A small compressed batch can hold a huge record, or one with millions of
 * headers, and the consumer loads every record whole. The guard cuts off the batches that exceed the limit together; the consumer fetches
 * them again. It replaces a batch that exceeds the limit alone with a placeholder, so that the consumer's handling of seeks and aborted
 * transactions applies to it. Used by the consumer's thread.
 */
final class FetchGuard {
    private final long limitBytes;
    private final long totalBytes;
    private final int recordsPerPoll;
    private final BufferSupplier buffers = BufferSupplier.create();

    /** Random, so that no producer can write a placeholder. */
    private final byte[] placeholderKey =
            Randomness.secure().nextUuid().toString().getBytes(StandardCharsets.US_ASCII);

    /**
     * @param limitBytes for one batch
     * @param totalBytes for all batches of a response, unless there is only one
     */
    FetchGuard(long limitBytes, long totalBytes, int recordsPerPoll) {
        this.totalBytes = Math.min(limitBytes, totalBytes);
        this.limitBytes = limitBytes;
        this.recordsPerPoll = recordsPerPoll;
    }

    long limitBytes() {
        return limitBytes;
    }

    /** If {@code record} is a placeholder, the base offset of its batch. The record has the batch's last offset. */
    OptionalLong replacedBaseOffset(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        byte[] value = record.value();
        return value != null && Arrays.equals(record.key(), placeholderKey)
                ? OptionalLong.of(ByteBuffer.wrap(value).getLong())
                : OptionalLong.empty();
    }

    /** Modifies {@code response}. */
    void bound(FetchResponseData response) {
        long roomBytes = totalBytes;
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.records() instanceof MemoryRecords records) {
                    roomBytes = bound(partition, records, roomBytes);
                }
            }
        }
    }

    /** Returns the room that remains. */
    private long bound(PartitionData partition, MemoryRecords records, long roomBytes) {
        long room = roomBytes;
        int position = 0;
        try {
            for (RecordBatch batch : records.batches()) {
                long bytes = batch instanceof DefaultRecordBatch current && !batch.isControlBatch()
                        ? BatchHeap.estimate(current, recordsPerPoll, limitBytes, buffers)
                        : 0;
                if (bytes > (room == totalBytes ? limitBytes : room)) {
                    partition.setRecords(
                            position == 0 && bytes > limitBytes
                                    ? placeholder(batch)
                                    : MemoryRecords.readableRecords(
                                            records.buffer().slice().limit(position)));
                    break;
                }
                room -= bytes;
                position += batch.sizeInBytes();
            }
        } catch (IOException | KafkaException e) {
            // The batch is corrupt. The consumer reports that when it reaches the batch.
        }
        return room;
    }

    private MemoryRecords placeholder(RecordBatch batch) {
        try (MemoryRecordsBuilder builder = new MemoryRecordsBuilder(
                ByteBuffer.allocate(256),
                RecordBatch.MAGIC_VALUE_V2,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                batch.baseOffset(),
                RecordBatch.NO_TIMESTAMP,
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.isTransactional(),
                false,
                batch.partitionLeaderEpoch(),
                256)) {
            byte[] value =
                    ByteBuffer.allocate(Long.BYTES).putLong(batch.baseOffset()).array();
            builder.appendWithOffset(batch.lastOffset(), 0, placeholderKey, value);
            return builder.build();
        }
    }
}
