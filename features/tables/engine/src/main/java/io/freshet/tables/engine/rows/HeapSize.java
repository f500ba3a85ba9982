// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.EmbeddedJson;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.variants.Variant;
import org.apache.iceberg.variants.VariantMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a row or a value takes. The size of its record is no guide: a sparse row has a slot for every column. */
public final class HeapSize {
    private static final long OBJECT_BYTES = 48;
    private static final long SLOT_BYTES = 8;

    /** The objects of one header. */
    private static final long HEADER_BYTES = 128;

    /** The buffers and the index of a serialized variant. */
    private static final long VARIANT_BYTES = 256;

    private HeapSize() {}

    public static long of(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        long bytes = OBJECT_BYTES;
        if (value instanceof String text) {
            bytes += 2L * text.length();
        } else if (value instanceof byte[] fixed) {
            bytes += fixed.length;
        } else if (value instanceof ByteBuffer buffer) {
            bytes += buffer.remaining();
        } else if (value instanceof Number) {
            return bytes;
        } else if (value instanceof StructLike struct) {
            for (int i = 0; i < struct.size(); i++) {
                bytes += SLOT_BYTES + of(struct.get(i, Object.class));
            }
        } else if (value instanceof Collection<?> elements) {
            for (Object element : elements) {
                bytes += SLOT_BYTES + of(element);
            }
        } else if (value instanceof Map<?, ?> map) {
            bytes += map.size() * OBJECT_BYTES + of(map.keySet()) + of(map.values());
        } else if (value instanceof EmbeddedJson json) {
            bytes += of(json.text());
        } else if (value instanceof Variant variant) {
            bytes += VARIANT_BYTES + variant.value().sizeInBytes() + sizeBytes(variant.metadata());
        }
        return bytes;
    }

    /** A dictionary retains its keys as strings. */
    private static long sizeBytes(VariantMetadata keys) {
        return 2L * keys.sizeInBytes() + OBJECT_BYTES * keys.dictionarySize();
    }

    /** The key, the value and the headers of a record. */
    public static long ofRecord(ConsumerRecord<?, ?> record) {
        long bytes = (long) Math.max(0, record.serializedKeySize()) + Math.max(0, record.serializedValueSize());
        for (Header header : record.headers()) {
            byte[] value = header.value();
            bytes += HEADER_BYTES + header.key().length() + (value == null ? 0 : value.length);
        }
        return bytes;
    }
}
