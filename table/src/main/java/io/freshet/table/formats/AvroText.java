// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.table.columns.Unfit;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.DecoderFactory;

/** Values of Avro as JSON for people: times and decimals as such, other bytes in Base64. */
record AvroText(Schema schema) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    JsonNode read(byte[] bytes) {
        try {
            Object value = new GenericDatumReader<>(schema)
                    .read(null, DecoderFactory.get().binaryDecoder(bytes, null));
            return json(value, schema);
        } catch (IOException | AvroRuntimeException | IndexOutOfBoundsException e) {
            throw Unfit.because("The data does not match its schema: " + e.getMessage());
        }
    }

    private static JsonNode json(Object value, Schema type) {
        if (type.isUnion()) {
            return json(value, type.getTypes().get(GenericData.get().resolveUnion(type, value)));
        }
        if (value == null) {
            return JSON.nullNode();
        }
        if (value instanceof IndexedRecord record) {
            ObjectNode object = JSON.objectNode();
            type.getFields().forEach(field -> object.set(field.name(), json(record.get(field.pos()), field.schema())));
            return object;
        }
        if (value instanceof Collection<?> elements) {
            ArrayNode array = JSON.arrayNode();
            elements.forEach(element -> array.add(json(element, type.getElementType())));
            return array;
        }
        if (value instanceof Map<?, ?> entries) {
            ObjectNode object = JSON.objectNode();
            entries.forEach((key, entry) -> object.set(key.toString(), json(entry, type.getValueType())));
            return object;
        }
        return simple(value, type.getLogicalType());
    }

    private static JsonNode simple(Object value, LogicalType meaning) {
        if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return bytes(bytes, meaning);
        }
        if (value instanceof GenericFixed fixed) {
            return bytes(fixed.bytes(), meaning);
        }
        if (value instanceof Integer number) {
            return meaning instanceof LogicalTypes.Date
                    ? JSON.textNode(LocalDate.ofEpochDay(number).toString())
                    : JSON.numberNode(number);
        }
        if (value instanceof Long number) {
            return number(number, meaning);
        }
        if (value instanceof Float || value instanceof Double) {
            return JSON.numberNode(((Number) value).doubleValue());
        }
        return value instanceof Boolean flag ? JSON.booleanNode(flag) : JSON.textNode(value.toString());
    }

    private static JsonNode number(long number, LogicalType meaning) {
        if (meaning instanceof LogicalTypes.TimestampMillis) {
            return JSON.textNode(Instant.ofEpochMilli(number).toString());
        }
        if (meaning instanceof LogicalTypes.TimestampMicros) {
            long perSecond = TimeUnit.SECONDS.toMicros(1);
            return JSON.textNode(Instant.ofEpochSecond(
                            Math.floorDiv(number, perSecond),
                            TimeUnit.MICROSECONDS.toNanos(Math.floorMod(number, perSecond)))
                    .toString());
        }
        return JSON.numberNode(number);
    }

    private static JsonNode bytes(byte[] bytes, LogicalType meaning) {
        return meaning instanceof LogicalTypes.Decimal decimal && bytes.length > 0
                ? JSON.numberNode(new BigDecimal(new BigInteger(bytes), decimal.getScale()))
                : JSON.binaryNode(bytes);
    }
}
