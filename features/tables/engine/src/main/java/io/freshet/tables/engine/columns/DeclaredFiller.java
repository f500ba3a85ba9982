// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.jspecify.annotations.Nullable;

/** Fills a column whose primitive type the user has declared. Unlike other columns, it converts from and to text. */
final class DeclaredFiller extends Filler {
    private final Type type;
    private final String path;
    private final boolean isJson;
    private final ColumnRules rules;
    private final SimpleFiller column;

    DeclaredFiller(Type type, String path, boolean isJson, ColumnRules rules) {
        this.type = type;
        this.path = path;
        this.isJson = isJson;
        this.rules = rules;
        column = new SimpleFiller(type, path, false, true);
    }

    /** The declared type may hold more than the one that the decoder had in mind. */
    @Override
    @Nullable
    Object fillInexact(InexactValue value, ExactValues exact) {
        if (type.typeId() == TypeID.STRING) {
            return fillPresent(value, exact);
        }
        Number number = Widening.isNumeric(type.typeId()) ? Numbers.parse(value.exact()) : null;
        return number == null ? super.fillInexact(value, exact) : column.fillPresent(number, exact);
    }

    @Override
    @Nullable
    Object fillPresent(Object value, ExactValues exact) {
        if (type.typeId() == TypeID.STRING) {
            boolean isScalar = !isJson && (value instanceof String || !(value instanceof Map || value instanceof List));
            return column.fillPresent(isScalar ? JsonText.ofScalar(value) : JsonText.of(value, rules::nameOf), exact);
        }
        Object parsed = value instanceof String text ? parse(text) : value;
        if (parsed == null) {
            throw RecordErrors.field(
                    path,
                    "is a string that is not " + (type.typeId() == TypeID.BINARY ? "Base64" : "a valid " + type)
                            + "; correct the producer, or " + RecordErrors.redeclare("string"));
        }
        return column.fillPresent(parsed, exact);
    }

    private @Nullable Object parse(String text) {
        return switch (type.typeId()) {
            case BOOLEAN ->
                (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) ? Boolean.valueOf(text) : null;
            case BINARY -> base64(text);
            case UUID -> text;
            default -> Numbers.parse(text);
        };
    }

    /** Either alphabet, with or without padding and line breaks. */
    private static @Nullable ByteBuffer base64(String text) {
        String standard =
                text.replace('-', '+').replace('_', '/').replace("\r", "").replace("\n", "");
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(standard));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
