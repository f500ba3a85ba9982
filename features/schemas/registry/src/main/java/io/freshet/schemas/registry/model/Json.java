// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads and writes the JSON of requests, responses and stored values. It writes only ASCII, so that every string survives UTF-8. */
public final class Json {
    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(32)
                            .maxTokenCount(100_000)
                            .build())
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write JSON: " + e.getOriginalMessage(), e);
        }
    }

    public static ObjectNode ofRequest(String body) {
        try {
            if (MAPPER.readTree(body) instanceof ObjectNode object) {
                return object;
            }
            throw ErrorCode.INVALID_REQUEST.because("The request body must be a JSON object");
        } catch (JsonProcessingException e) {
            String reason = e.getOriginalMessage().replaceFirst("(?s) ?\\((start marker|for \\w+ starting) at .*", "");
            throw ErrorCode.BAD_REQUEST.because("Cannot read the request body as JSON: " + reason);
        }
    }

    public static ObjectNode ofStored(String value) {
        try {
            return (ObjectNode) MAPPER.readTree(value);
        } catch (JsonProcessingException | ClassCastException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "A stored value of the schema registry is not a JSON object", e);
        }
    }

    /** Null if the field is absent or null, as in the methods below. */
    public static @Nullable String text(JsonNode object, String field) {
        JsonNode value = field(object, field, JsonNode::isTextual, "a string");
        return value == null ? null : value.asText();
    }

    public static @Nullable Integer integer(JsonNode object, String field) {
        JsonNode value = field(object, field, JsonNode::isInt, "a 32-bit integer");
        return value == null ? null : value.intValue();
    }

    public static @Nullable JsonNode field(
            JsonNode object, String field, Predicate<JsonNode> isValid, String expected) {
        JsonNode value = object.get(field);
        if (value == null || value.isNull()) {
            return null;
        }
        if (!isValid.test(value)) {
            throw ErrorCode.INVALID_REQUEST.because("The field '" + field + "' must be " + expected);
        }
        return value;
    }
}
