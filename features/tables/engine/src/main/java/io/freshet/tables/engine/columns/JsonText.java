// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/** Writes decoded values as text. Numbers of JSON keep their spelling, bytes become Base64, and times become ISO 8601. */
public final class JsonText {
    private static final JsonFactory JSON = new JsonFactory();

    /** Doubles within these bounds may have been decoded from JSON, which then had no exponent. */
    private static final double MIN_PLAIN = 1e-15;

    private static final double MAX_PLAIN = 1e15;

    private JsonText() {}

    /** Compact JSON. */
    public static String of(@Nullable Object value) {
        return of(value, UnaryOperator.identity());
    }

    /** @param names gives the name of a field for its key in decoded values */
    static String of(@Nullable Object value, UnaryOperator<String> names) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            write(json, value, names);
        } catch (IOException e) {
            throw RecordErrors.because("The data cannot be written as JSON text: " + e.getMessage());
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, @Nullable Object value, UnaryOperator<String> names)
            throws IOException {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof Map<?, ?> fields) {
            json.writeStartObject();
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                String key = ofScalar(field.getKey());
                json.writeFieldName(fields instanceof MapEntries ? key : names.apply(key));
                write(json, field.getValue(), names);
            }
            json.writeEndObject();
        } else if (value instanceof List<?> elements) {
            json.writeStartArray();
            for (Object element : elements) {
                write(json, element, names);
            }
            json.writeEndArray();
        } else if (value instanceof Boolean || (value instanceof Number number && isFinite(number))) {
            json.writeRawValue(ofScalar(value));
        } else {
            json.writeString(ofScalar(value));
        }
    }

    private static boolean isFinite(Number number) {
        return !(number instanceof Double || number instanceof Float) || Double.isFinite(number.doubleValue());
    }

    /** The text of a value that is neither a map nor a list, without quotes. */
    static String ofScalar(Object value) {
        if (value instanceof Double || value instanceof Float) {
            return ofFloatingPoint((Number) value);
        }
        if (value instanceof ByteBuffer bytes) {
            return Base64.getEncoder().encodeToString(ByteBuffers.toByteArray(bytes));
        }
        if (value instanceof OffsetDateTime time) {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
        }
        if (value instanceof LocalDateTime time) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
        }
        if (value instanceof LocalTime time) {
            return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        }
        return value instanceof InexactValue inexact ? inexact.exact() : value.toString();
    }

    private static String ofFloatingPoint(Number number) {
        String text = Numbers.shortest(number);
        double size = Math.abs(number.doubleValue());
        if (text.indexOf('E') < 0 || size < MIN_PLAIN || size >= MAX_PLAIN) {
            return text;
        }
        String plain = new BigDecimal(text).stripTrailingZeros().toPlainString();
        return plain.indexOf('.') < 0 ? plain + ".0" : plain;
    }
}
