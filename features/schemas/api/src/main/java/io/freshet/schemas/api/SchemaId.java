// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the schema of a key or value in Confluent's wire format: a 0 and a 4-byte ID, or a 1 and a 16-byte GUID. It precedes the data,
 * or is in a record header. For Protobuf, the index of the message follows it in either place.
 *
 * @param id -1 if there is a GUID
 */
public record SchemaId(int id, @Nullable UUID guid) {
    public static final String KEY_HEADER = "__key_schema_id";
    public static final String VALUE_HEADER = "__value_schema_id";

    /** Of the longer form. */
    public static final int MAX_BYTES = 17;

    /** Leaves room for the index of any nested Protobuf message. */
    public static final int MAX_HEADER_BYTES = 1_024;

    public static final String MISSING = "The data does not start with a schema ID (a zero magic byte and a 4-byte ID),"
            + " and the record has no header with one";

    private static final int ID_BYTES = 5;

    /** The ID at the position of {@code bytes}, which does not move; null if there is none. */
    public static @Nullable SchemaId at(ByteBuffer bytes) {
        int start = bytes.position();
        if (bytes.remaining() >= ID_BYTES && bytes.get(start) == 0) {
            return new SchemaId(bytes.getInt(start + 1), null);
        }
        if (bytes.remaining() >= MAX_BYTES && bytes.get(start) == 1) {
            return new SchemaId(-1, new UUID(bytes.getLong(start + 1), bytes.getLong(start + 1 + Long.BYTES)));
        }
        return null;
    }

    /**
     * The data with its schema ID in front, wherever the producer put it. INVALID if the header is not an ID.
     *
     * @param header the value of the record's last {@link #KEY_HEADER} or {@link #VALUE_HEADER}; null if it has none
     */
    public static byte[] prefixed(byte @Nullable [] header, byte[] data) {
        if (header == null) {
            return data;
        }
        if (header.length > MAX_HEADER_BYTES || at(ByteBuffer.wrap(header)) == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The record's schema ID header contains neither a 4-byte ID nor a GUID after its magic byte");
        }
        return ByteBuffer.allocate(header.length + data.length)
                .put(header)
                .put(data)
                .array();
    }

    /** Including the magic byte. */
    public int sizeBytes() {
        return guid == null ? ID_BYTES : MAX_BYTES;
    }

    @Override
    public String toString() {
        return guid == null ? Integer.toString(id) : guid.toString();
    }
}
