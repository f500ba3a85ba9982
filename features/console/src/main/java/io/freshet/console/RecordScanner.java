// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.ScannedRecord.Header;
import io.freshet.console.ScannedRecord.Prefix;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one batch and keeps a bounded part of each. Kafka's own iterator materializes whole records, and a small compressed
 * batch can hold a record with millions of headers. Not thread-safe.
 */
final class RecordScanner implements AutoCloseable {
    static final int MAX_KEY_BYTES = 1 << 20;
    static final int MAX_VALUE_BYTES = 4 << 20;
    static final int MAX_HEADERS = 1_000;
    /** Of the names and values of all headers of a record. */
    static final int MAX_HEADER_BYTES = 1 << 20;

    private static final int MAX_HEADER_NAME_BYTES = 1_024;

    private final DefaultRecordBatch batch;
    private final InputStream in;
    private int recordsLeft;
    /** Of the current record. */
    private long bytesLeft;

    private long scannedBytes;

    RecordScanner(DefaultRecordBatch batch, BufferSupplier buffers) {
        this.batch = batch;
        this.in = batch.recordInputStream(buffers);
        this.recordsLeft = Objects.requireNonNullElse(batch.countOrNull(), 0);
    }

    /** The next record in {@code [startOffset, endOffset)}; null if the batch has no more. */
    @Nullable
    ScannedRecord next(long startOffset, long endOffset) {
        try {
            while (recordsLeft > 0) {
                recordsLeft--;
                in.skipNBytes(bytesLeft);
                bytesLeft = Long.MAX_VALUE;
                long sizeBytes = readVarlong();
                bytesLeft = sizeBytes;
                readByte(); // attributes
                long timestampMs = timestampMs(readVarlong());
                long offset = batch.baseOffset() + readVarlong();
                if (offset >= endOffset) {
                    recordsLeft = 0;
                } else if (offset >= startOffset) {
                    scannedBytes += sizeBytes;
                    return read(offset, timestampMs);
                }
            }
            return null;
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "Failed to read the batch at offset " + batch.baseOffset(), e);
        }
    }

    /** The uncompressed size of the records that were returned since the last call. */
    long takeScannedBytes() {
        long bytes = scannedBytes;
        scannedBytes = 0;
        return bytes;
    }

    private long timestampMs(long deltaMs) {
        return batch.timestampType() == TimestampType.LOG_APPEND_TIME
                ? batch.maxTimestamp()
                : batch.baseTimestamp() + deltaMs;
    }

    private ScannedRecord read(long offset, long timestampMs) throws IOException {
        Prefix key = readField(MAX_KEY_BYTES);
        Prefix value = readField(MAX_VALUE_BYTES);
        int count = (int) readVarlong();
        List<Header> headers = new ArrayList<>();
        int room = MAX_HEADER_BYTES;
        while (headers.size() < Math.min(count, MAX_HEADERS) && room > 0) {
            Prefix name = readField(MAX_HEADER_NAME_BYTES);
            Prefix content = readField(room);
            if (name == null) {
                throw new IOException("A header has no name");
            }
            headers.add(new Header(name, content));
            room -= name.bytes().length + (content == null ? 0 : content.bytes().length);
        }
        return new ScannedRecord(offset, timestampMs, key, value, headers, count - headers.size());
    }

    private @Nullable Prefix readField(int maxBytes) throws IOException {
        int size = (int) readVarlong();
        if (size < 0) {
            return null;
        }
        byte[] bytes = new byte[Math.min(size, maxBytes)];
        if (size > bytesLeft || in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new EOFException("A field exceeds its record");
        }
        in.skipNBytes(size - (long) bytes.length);
        bytesLeft -= size;
        return new Prefix(bytes, size);
    }

    private long readVarlong() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = readByte();
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new IOException("A varint is too long");
    }

    private int readByte() throws IOException {
        int next = bytesLeft-- > 0 ? in.read() : -1;
        if (next < 0) {
            throw new EOFException("A record is truncated");
        }
        return next;
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Failed to close a decompressor", e);
        }
    }
}
