// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonParser.NumberType;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.columns.Unfit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One value of JSON, in UTF-8. Whole numbers are Long or BigInteger, others Double. */
final class JsonDecoder implements Decoder {
    private final JsonFactory json = JsonFactory.builder()
            .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .build();

    @Override
    public Decoded decode(byte[] bytes) {
        return Decoded.withoutSchema(read(bytes));
    }

    @Nullable
    Object read(byte[] bytes) {
        try (JsonParser parser = json.createParser(bytes)) {
            if (parser.nextToken() == null) {
                throw Unfit.because("The data is empty, which is not valid JSON");
            }
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw Unfit.because("The data has trailing content after the JSON value");
            }
            return value;
        } catch (IOException e) {
            // Without the text around it, which may be long or secret.
            String reason = e instanceof com.fasterxml.jackson.core.JacksonException broken
                    ? broken.getOriginalMessage()
                    : String.valueOf(e.getMessage());
            throw new FreshetException(ErrorKind.INVALID, "The data is not valid JSON: " + reason, e);
        }
    }

    private @Nullable Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == NumberType.BIG_INTEGER ? parser.getBigIntegerValue() : parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> fraction(parser);
            default -> null;
        };
    }

    private static double fraction(JsonParser parser) throws IOException {
        double number = parser.getDoubleValue();
        if (Double.isInfinite(number)) {
            throw Unfit.because("The data contains a number that is out of range for a double");
        }
        return number;
    }

    private Map<String, @Nullable Object> object(JsonParser parser) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            Object value = value(parser);
            int before = fields.size();
            fields.put(name, value);
            if (fields.size() == before) {
                throw Unfit.because("The data contains the field " + name + " twice");
            }
        }
        return fields;
    }

    private List<@Nullable Object> array(JsonParser parser) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser));
        }
        return elements;
    }
}
