// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.VariantValues;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit number for all that a row holds. The sum over rows is the same in any order, so a table keeps it however its files are
 * rewritten. It finds accidents; it is no signature.
 */
public final class RowDigest {
    private static final long NULL = 0x5bf0_3635L;
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;
    private static final long MIX = 0xBF58_476D_1CE4_E5B9L;
    private static final long START = SPREAD;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private RowDigest() {}

    /** @param hasFields whether values have fields, see {@link RowLayout} */
    public static long of(Record row, boolean hasFields) {
        Record from = (Record) row.getField(RowLayout.KAFKA);
        long state = add(START, (int) from.getField(RowLayout.PARTITION));
        state = add(state, (long) from.getField(RowLayout.OFFSET));
        OffsetDateTime timestamp = (OffsetDateTime) from.getField(RowLayout.TIMESTAMP);
        state = add(state, timestamp == null ? NULL : timestamp.toInstant().toEpochMilli());
        List<?> headers = from.getField(RowLayout.HEADERS) instanceof List<?> present ? present : List.of();
        state = add(state, headers.size());
        for (Object header : headers) {
            state = addBytes(state, ((Record) header).getField(RowLayout.KEY));
            state = addBytes(state, ((Record) header).getField(RowLayout.VALUE));
        }
        if (hasFields) {
            state = add(state, ofFields(row, RowLayout.KAFKA));
        } else {
            state = addPlain(state, row.getField(RowLayout.KEY));
            state = addPlain(state, row.getField(RowLayout.VALUE));
        }
        return state ^ (state >>> 32);
    }

    public static long ofText(String text) {
        return addBytes(START, text);
    }

    /** The digest of a key and where its row is stored; {@code fileDigest} is {@link #ofText} of the file's location. */
    public static long ofPlace(byte[] key, long fileDigest, long position) {
        long state = add(add(addArray(START, key), position), fileDigest);
        return state ^ (state >>> 32);
    }

    /** Columns without a value count nothing, so that new columns do not change the digest of old rows. */
    private static long ofFields(Record row, String passedOver) {
        long sum = 0;
        List<NestedField> fields = row.struct().fields();
        for (int i = 0; i < fields.size(); i++) {
            Object value = row.get(i);
            NestedField field = fields.get(i);
            if (value != null && !field.name().equals(passedOver)) {
                sum += add(add(START, field.fieldId()), of(value));
            }
        }
        return sum;
    }

    /** The same for a number after its column was widened. */
    private static long of(@Nullable Object value) {
        // Final classes first: asking for an interface in vain is slow.
        if (value instanceof String || value instanceof Boolean) {
            return addBytes(START, value);
        }
        if (value instanceof Integer || value instanceof Long) {
            return add(START, ((Number) value).longValue());
        }
        if (value instanceof Float || value instanceof Double) {
            return add(START, Double.doubleToLongBits(((Number) value).doubleValue()));
        }
        if (value instanceof Record struct) {
            return add(START, ofFields(struct, ""));
        }
        if (value instanceof List<?> list) {
            return ofList(list);
        }
        if (value instanceof Map<?, ?> map) {
            return ofMap(map);
        }
        if (value instanceof Variant variant) {
            return of(VariantValues.comparable(variant));
        }
        return value instanceof byte[] fixed ? addArray(START, fixed) : addBytes(START, value);
    }

    private static long ofList(List<?> list) {
        long state = add(START, list.size());
        for (Object element : list) {
            state = add(state, of(element));
        }
        return state;
    }

    private static long ofMap(Map<?, ?> map) {
        long sum = 0;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            sum += add(add(START, of(entry.getKey())), of(entry.getValue()));
        }
        return add(add(START, map.size()), sum);
    }

    private static long addPlain(long state, @Nullable Object value) {
        return value == null || value instanceof ByteBuffer || value instanceof CharSequence
                ? addBytes(state, value)
                : add(state, of(value));
    }

    private static long add(long state, long number) {
        return Long.rotateLeft(state ^ (number * SPREAD), 31) * MIX;
    }

    private static long addBytes(long state, @Nullable Object value) {
        if (value == null) {
            return add(state, NULL);
        }
        return addArray(
                state,
                value instanceof ByteBuffer buffer
                        ? ByteBuffers.toByteArray(buffer)
                        : value.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static long addArray(long before, byte[] bytes) {
        long state = add(before, bytes.length);
        int at = 0;
        for (; at + Long.BYTES <= bytes.length; at += Long.BYTES) {
            state = add(state, (long) LONGS.get(bytes, at));
        }
        for (; at < bytes.length; at++) {
            state = add(state, bytes[at]);
        }
        return state;
    }
}
