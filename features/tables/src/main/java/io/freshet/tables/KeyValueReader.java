// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.schemas.api.SchemaId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys, values and schema ID headers of a validated batch. Kafka's iterator loads whole records, and a small compressed batch
 * can hold a record that exceeds the heap. Not thread-safe.
 */
final class KeyValueReader implements AutoCloseable {
    private static final byte[] KEY_HEADER = SchemaId.KEY_HEADER.getBytes(StandardCharsets.UTF_8);
    private static final byte[] VALUE_HEADER = SchemaId.VALUE_HEADER.getBytes(StandardCharsets.UTF_8);

    private final byte[] headerName = new byte[VALUE_HEADER.length];
    private final InputStream in;
    private int recordsLeft;

    /** Of the current record. */
    private long bytesLeft;

    /** The first bytes of a key or value of {@code sizeBytes}. */
    record Field(byte[] prefix, int sizeBytes) {}

    /** The last header of each name, cut after more than {@link SchemaId#MAX_HEADER_BYTES}; null if there is none. */
    record SchemaHeaders(byte @Nullable [] key, byte @Nullable [] value) {
        static final SchemaHeaders NONE = new SchemaHeaders(null, null);
    }

    KeyValueReader(DefaultRecordBatch batch) {
        Integer count = batch.countOrNull();
        recordsLeft = count == null ? 0 : count;
        in = batch.recordInputStream(BufferSupplier.NO_CACHING);
    }

    /** Moves to the key of the next record; false if there is none. */
    boolean nextRecord() throws IOException {
        if (recordsLeft <= 0) {
            return false;
        }
        recordsLeft--;
        in.skipNBytes(bytesLeft);
        bytesLeft = readVarlong();
        in.skipNBytes(1); // attributes
        bytesLeft--;
        readVarlong(); // timestamp delta
        readVarlong(); // offset delta
        return true;
    }

    /** Reads the key on the first call for a record, and the value on the second; null if it is null. */
    @Nullable
    Field nextField(int maxBytes) throws IOException {
        int size = (int) readVarlong();
        if (size < 0) {
            return null;
        }
        byte[] prefix = in.readNBytes(Math.min(size, maxBytes));
        skip(size, prefix.length);
        return new Field(prefix, size);
    }

    /** Reads the headers of a record, after its value. */
    SchemaHeaders headers() throws IOException {
        SchemaHeaders found = SchemaHeaders.NONE;
        for (long count = readVarlong(); count > 0; count--) {
            int nameBytes = (int) readVarlong();
            int read = in.readNBytes(headerName, 0, Math.min(nameBytes, headerName.length));
            skip(nameBytes, read);
            boolean isKey = isName(KEY_HEADER, nameBytes);
            if (isKey || isName(VALUE_HEADER, nameBytes)) {
                Field field = nextField(SchemaId.MAX_HEADER_BYTES + 1);
                byte[] id = field == null ? null : field.prefix;
                found = isKey ? new SchemaHeaders(id, found.value) : new SchemaHeaders(found.key, id);
            } else {
                skip((int) Math.max(0, readVarlong()), 0);
            }
        }
        return found;
    }

    private boolean isName(byte[] name, int nameBytes) {
        return nameBytes == name.length && Arrays.equals(name, 0, nameBytes, headerName, 0, nameBytes);
    }

    /** Moves past a field, of which {@code readBytes} have been read. */
    private void skip(int sizeBytes, int readBytes) throws IOException {
        in.skipNBytes((long) sizeBytes - readBytes);
        bytesLeft -= sizeBytes;
    }

    /** Counts the bytes that it reads, because a producer may pad a varint. */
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

    @Override
    public void close() throws IOException {
        in.close();
    }
}
