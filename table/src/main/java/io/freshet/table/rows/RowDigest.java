// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.rows;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit number for all that a row holds. The sum over rows is the same in any order, so a table keeps it however its files are
 * rewritten. It finds accidents; it is no signature.
 */
public final class RowDigest {
    private static final long NULL = 0x5bf0_3635L;
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;
    private static final long MIX = 0xBF58_476D_1CE4_E5B9L;

    private long state = SPREAD;

    private RowDigest() {}

    /** @param hasFields whether values have fields, see {@link RowLayout} */
    public static long of(Record row, boolean hasFields) {
        RowDigest digest = new RowDigest();
        Record from = (Record) row.getField(RowLayout.KAFKA);
        digest.add((int) from.getField(RowLayout.PARTITION));
        digest.add((long) from.getField(RowLayout.OFFSET));
        OffsetDateTime timestamp = (OffsetDateTime) from.getField(RowLayout.TIMESTAMP);
        digest.add(timestamp == null ? NULL : timestamp.toInstant().toEpochMilli());
        List<?> headers = (List<?>) from.getField(RowLayout.HEADERS);
        digest.add(headers.size());
        for (Object header : headers) {
            digest.addBytes(((Record) header).getField(RowLayout.KEY));
            digest.addBytes(((Record) header).getField(RowLayout.VALUE));
        }
        if (hasFields) {
            digest.add(ofFields(row, RowLayout.KAFKA));
        } else {
            digest.addPlain(row.getField(RowLayout.KEY));
            digest.addPlain(row.getField(RowLayout.VALUE));
        }
        return digest.state ^ (digest.state >>> 32);
    }

    /** Columns without a value count nothing, so that new columns do not change the digest of old rows. */
    private static long ofFields(Record row, String passedOver) {
        long sum = 0;
        List<NestedField> fields = row.struct().fields();
        for (int i = 0; i < fields.size(); i++) {
            Object value = row.get(i);
            if (value != null && !fields.get(i).name().equals(passedOver)) {
                RowDigest digest = new RowDigest();
                digest.add(fields.get(i).fieldId());
                digest.add(of(value));
                sum += digest.state;
            }
        }
        return sum;
    }

    /** The same for a number after its column was widened. */
    private static long of(@Nullable Object value) {
        RowDigest digest = new RowDigest();
        // Final classes first: asking for an interface in vain is slow.
        if (value instanceof String) {
            digest.addBytes(value);
        } else if (value instanceof Integer || value instanceof Long) {
            digest.add(((Number) value).longValue());
        } else if (value instanceof Float || value instanceof Double) {
            digest.add(Double.doubleToLongBits(((Number) value).doubleValue()));
        } else if (value instanceof Record struct) {
            digest.add(ofFields(struct, ""));
        } else if (value instanceof List<?> list) {
            digest.add(list.size());
            list.forEach(element -> digest.add(of(element)));
        } else if (value instanceof Map<?, ?> map) {
            digest.add(map.size());
            long sum = 0;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                RowDigest one = new RowDigest();
                one.add(of(entry.getKey()));
                one.add(of(entry.getValue()));
                sum += one.state;
            }
            digest.add(sum);
        } else if (value instanceof byte[] fixed) {
            digest.addBytes(ByteBuffer.wrap(fixed));
        } else {
            digest.addBytes(value);
        }
        return digest.state;
    }

    private void addPlain(@Nullable Object value) {
        if (value == null || value instanceof ByteBuffer || value instanceof CharSequence) {
            addBytes(value);
        } else {
            add(of(value));
        }
    }

    private void add(long number) {
        state = Long.rotateLeft(state ^ (number * SPREAD), 31) * MIX;
    }

    private void addBytes(@Nullable Object value) {
        if (value == null) {
            add(NULL);
            return;
        }
        ByteBuffer bytes = value instanceof ByteBuffer buffer
                ? buffer.duplicate().order(ByteOrder.BIG_ENDIAN)
                : ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8));
        add(bytes.remaining());
        while (bytes.remaining() >= Long.BYTES) {
            add(bytes.getLong());
        }
        while (bytes.hasRemaining()) {
            add(bytes.get());
        }
    }
}
