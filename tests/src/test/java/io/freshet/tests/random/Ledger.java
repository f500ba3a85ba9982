// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.recovery.repair.LostRecords;
import io.freshet.tests.workload.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.internals.Crc32C;

/** The checksums of the records of one topic that were acknowledged, or that were read, by offset. Thread-safe. */
final class Ledger {
    final String topic;
    final List<TopicPartition> partitions;

    /** Zero means no record. */
    private final int[][] checksums;

    private final long[] startOffsets;
    private final long[] endOffsets;
    private final long[] batches;
    private final long[] bytes;

    Ledger(String topic, int count) {
        this.topic = topic;
        partitions = Workload.partitionsOf(topic, count);
        checksums = new int[count][0];
        startOffsets = new long[count];
        endOffsets = new long[count];
        batches = new long[count];
        bytes = new long[count];
    }

    /** A value that compresses to about half. */
    static byte[] value(SplittableRandom random, int size) {
        byte[] half = new byte[(size + 1) / 2];
        random.nextBytes(half);
        return Arrays.copyOf(half, size);
    }

    Ledger emptyCopy() {
        return new Ledger(topic, partitions.size());
    }

    synchronized void add(int partition, long offset, byte[] value) {
        if (offset >= checksums[partition].length) {
            checksums[partition] = Arrays.copyOf(checksums[partition], 2 * (int) offset + 1);
        }
        checksums[partition][(int) offset] = (int) Crc32C.compute(value, 0, value.length) | 1;
        endOffsets[partition] = Math.max(endOffsets[partition], offset + 1);
    }

    void add(ConsumerRecord<byte[], byte[]> record) {
        add(record.partition(), record.offset(), Objects.requireNonNullElseGet(record.value(), record::key));
    }

    synchronized void addBatch(int partition, int sizeBytes) {
        batches[partition]++;
        bytes[partition] += sizeBytes;
    }

    synchronized long batches(TopicPartition partition) {
        return batches[partition.partition()];
    }

    synchronized long bytes(TopicPartition partition) {
        return bytes[partition.partition()];
    }

    synchronized long endOffset(int partition) {
        return endOffsets[partition];
    }

    /** Forgets the records of a partition, and returns its new start offset. */
    synchronized long deleteAll(int partition) {
        startOffsets[partition] = endOffsets[partition];
        return startOffsets[partition];
    }

    /** Forgets the records in those ranges that belong to this topic. */
    void remove(List<LostRecords> lost) {
        for (LostRecords range : lost) {
            int dash = range.partition().lastIndexOf('-');
            if (dash == topic.length() && range.partition().startsWith(topic)) {
                remove(Integer.parseInt(range.partition().substring(dash + 1)), range.startOffset(), range.endOffset());
            }
        }
    }

    synchronized void remove(int partition, long startOffset, long endOffset) {
        long end = Math.min(endOffset, endOffsets[partition]);
        Arrays.fill(checksums[partition], (int) Math.min(startOffset, end), (int) end, 0);
    }

    synchronized String firstDifference(Ledger read) {
        for (int partition = 0; partition < checksums.length; partition++) {
            for (int offset = 0; offset < Math.max(endOffset(partition), read.endOffset(partition)); offset++) {
                int found = read.checksum(partition, offset);
                if (found != checksum(partition, offset)) {
                    return partitions.get(partition) + (found == 0 ? " lacks the" : " has an unexpected")
                            + " record at offset " + offset;
                }
            }
        }
        return "none";
    }

    /** Counts the records that are missing, different or unexpected in {@code read}. */
    synchronized long differences(Ledger read) {
        long count = 0;
        for (int partition = 0; partition < checksums.length; partition++) {
            long endOffset = Math.max(endOffset(partition), read.endOffset(partition));
            for (int offset = 0; offset < endOffset; offset++) {
                count += checksum(partition, offset) == read.checksum(partition, offset) ? 0 : 1;
            }
        }
        return count;
    }

    private synchronized int checksum(int partition, int offset) {
        return offset >= startOffsets[partition] && offset < endOffsets[partition] ? checksums[partition][offset] : 0;
    }
}
