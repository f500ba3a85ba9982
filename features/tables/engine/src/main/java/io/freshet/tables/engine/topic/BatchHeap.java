// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import java.io.IOException;
import java.io.InputStream;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Estimates the heap that the records of a batch need in one poll, without loading them. Used by one thread. */
final class BatchHeap {
    /** Kafka's objects for one header, and its row in the table. */
    private static final int HEADER_BYTES = 256;

    private final InputStream in;

    /** Of the current record. */
    private long bytesLeft;

    private BatchHeap(InputStream in) {
        this.in = in;
    }

    /** Stops reading as soon as the estimate exceeds {@code limitBytes}. */
    static long estimate(DefaultRecordBatch batch, int recordsPerPoll, long limitBytes, BufferSupplier buffers)
            throws IOException {
        Integer count = batch.countOrNull();
        if (count == null || count <= 0) {
            return 0;
        }
        try (InputStream in = batch.recordInputStream(buffers)) {
            BatchHeap records = new BatchHeap(in);
            long[] window = new long[Math.min(count, recordsPerPoll)];
            long sum = 0;
            long maximum = 0;
            for (int i = 0; i < count && maximum <= limitBytes; i++) {
                long bytes = records.next(limitBytes);
                sum += bytes - window[i % window.length];
                window[i % window.length] = bytes;
                maximum = Math.max(maximum, sum);
            }
            return maximum;
        }
    }

    private long next(long limitBytes) throws IOException {
        skip(bytesLeft);
        long sizeBytes = readVarlong();
        if (sizeBytes > limitBytes) {
            return sizeBytes;
        }
        bytesLeft = sizeBytes;
        skip(1); // attributes
        readVarlong(); // timestamp delta
        readVarlong(); // offset delta
        skip(Math.max(0, readVarlong())); // key
        skip(Math.max(0, readVarlong())); // value
        return sizeBytes + readVarlong() * HEADER_BYTES;
    }

    private void skip(long bytes) throws IOException {
        in.skipNBytes(bytes);
        bytesLeft -= bytes;
    }

    private long readVarlong() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            bytesLeft--;
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new IOException("A record is truncated or has an invalid varint");
    }
}
