// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonParser.NumberType;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnLimits;
import io.freshet.tables.engine.columns.JsonNumber;
import io.freshet.tables.engine.columns.RecordErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One JSON value, in UTF-8. An integer is a Long or a BigInteger. Another number is a Double if that preserves both its value and its
 * spelling, and a {@link JsonNumber} otherwise.
 */
public final class JsonDecoder implements Decoder {
    private final JsonFactory json;
    private final boolean isLenient;

    public JsonDecoder() {
        this(false);
    }

    /** @param isLenient whether it reads as JavaScript and Python do: the last of duplicate fields counts, and NaN and Infinity are numbers */
    JsonDecoder(boolean isLenient) {
        this.isLenient = isLenient;
        json = JsonFactory.builder()
                .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
                .configure(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, isLenient)
                .build();
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        return DecodedValue.withoutSchema(read(bytes));
    }

    /** The value of JSON text; null if it is not valid. */
    public @Nullable Object parse(String text) {
        try {
            return read(text.getBytes(StandardCharsets.UTF_8));
        } catch (FreshetException e) {
            return null;
        }
    }

    @Nullable
    Object read(byte[] bytes) {
        try (JsonParser parser = json.createParser(bytes)) {
            if (parser.nextToken() == null) {
                throw RecordErrors.because("The data is empty, which is not valid JSON");
            }
            Object value = value(parser, new ColumnLimits.Counter());
            if (parser.nextToken() != null) {
                throw RecordErrors.because("The data has trailing content after the JSON value");
            }
            return value;
        } catch (StreamConstraintsException e) {
            throw RecordErrors.because("The data exceeds a limit for JSON: "
                    + e.getOriginalMessage().replaceFirst(", from `[^`]*`", "") + "; use the format raw or string");
        } catch (IOException e) {
            // Without the text around it, which may be long or secret.
            String reason = e instanceof com.fasterxml.jackson.core.JacksonException broken
                    ? broken.getOriginalMessage()
                    : String.valueOf(e.getMessage());
            throw new FreshetException(ErrorKind.INVALID, "The data is not valid JSON: " + reason, e);
        }
    }

    private @Nullable Object value(JsonParser parser, ColumnLimits.Counter values) throws IOException {
        values.add(1);
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser, values);
            case START_ARRAY -> array(parser, values);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NUMBER_INT -> integer(parser);
            case VALUE_NUMBER_FLOAT -> fraction(parser);
            default -> null;
        };
    }

    private static Number integer(JsonParser parser) throws IOException {
        if (parser.getNumberType() == NumberType.BIG_INTEGER) {
            return parser.getBigIntegerValue();
        }
        long number = parser.getLongValue();
        return number == 0 && parser.getTextLength() > 1 ? new JsonNumber("-0") : (Number) number;
    }

    private static Number fraction(JsonParser parser) throws IOException {
        return isPlain(parser.getTextCharacters(), parser.getTextOffset(), parser.getTextLength())
                ? (Number) parser.getDoubleValue()
                : new JsonNumber(parser.getText());
    }

    /** Whether a fraction is short, and has neither an exponent nor a surplus zero at its end. */
    private static boolean isPlain(char[] text, int start, int length) {
        int end = start + length;
        if (length > JsonNumber.DOUBLE_DIGITS + 1 || (text[end - 1] == '0' && text[end - 2] != '.')) {
            return false;
        }
        for (int i = start; i < end; i++) {
            if (text[i] == 'e' || text[i] == 'E') {
                return false;
            }
        }
        return true;
    }

    private Map<String, @Nullable Object> object(JsonParser parser, ColumnLimits.Counter values) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            Object value = value(parser, values);
            int before = fields.size();
            fields.put(name, value);
            if (fields.size() == before && !isLenient) {
                throw RecordErrors.because("The data contains the field " + name + " twice");
            }
        }
        return fields;
    }

    private List<@Nullable Object> array(JsonParser parser, ColumnLimits.Counter values) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser, values));
        }
        return elements;
    }
}
