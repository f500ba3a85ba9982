// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.RecordErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * JSON as the JsonConverter of Kafka Connect writes it: an object with {@code schema} and {@code payload}, or just the payload. The
 * schema is repeated in each record and is most of its size, so a known schema is compared as bytes and not parsed again.
 */
final class ConnectJsonDecoder implements Decoder {
    private static final byte[] BEFORE_SCHEMA = "{\"schema\":".getBytes(StandardCharsets.UTF_8);
    private static final byte[] BEFORE_PAYLOAD = ",\"payload\":".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_KNOWN_SCHEMAS = 64;
    private static final int MAX_KNOWN_BYTES = 4 << 20;

    private final JsonFactory factory = new JsonFactory();
    private final JsonDecoder json;
    private final boolean usesSchemas;

    /** The newest is first. */
    private final Deque<Known> known = new ArrayDeque<>();

    private long knownBytes;

    /** @param usesSchemas false to infer the types from the payload, even if it has a schema */
    ConnectJsonDecoder(JsonDecoder json, boolean usesSchemas) {
        this.json = json;
        this.usesSchemas = usesSchemas;
    }

    private static final class Known {
        final byte[] text;
        final @Nullable ConnectSchema schema;

        Known(byte[] text, @Nullable ConnectSchema schema) {
            this.text = text;
            this.schema = schema;
        }

        DecodedValue decode(@Nullable Object payload) {
            if (payload == null) {
                // Older versions of Connect write tombstones in this form.
                return new DecodedValue(null, null, true, Change.DELETE);
            }
            return schema == null ? DecodedValue.withoutSchema(payload) : schema.decode(payload);
        }
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        Known first = schemaAtStart(bytes);
        if (first != null) {
            int start = BEFORE_SCHEMA.length + first.text.length + BEFORE_PAYLOAD.length;
            Object payload;
            try {
                payload = json.read(Arrays.copyOfRange(bytes, start, bytes.length - 1));
            } catch (FreshetException e) {
                // More fields may follow the payload. If not, this reports the error.
                return decodeWhole(bytes);
            }
            return first.decode(payload);
        }
        return decodeWhole(bytes);
    }

    /** The known schema of data that has the converter's exact layout. */
    private @Nullable Known schemaAtStart(byte[] bytes) {
        if (!contains(bytes, 0, BEFORE_SCHEMA) || bytes[bytes.length - 1] != '}') {
            return null;
        }
        for (Known one : known) {
            if (contains(bytes, BEFORE_SCHEMA.length + one.text.length, BEFORE_PAYLOAD)
                    && contains(bytes, BEFORE_SCHEMA.length, one.text)) {
                return one;
            }
        }
        return null;
    }

    private static boolean contains(byte[] bytes, int position, byte[] part) {
        return part.length <= bytes.length - position
                && Arrays.equals(bytes, position, position + part.length, part, 0, part.length);
    }

    private DecodedValue decodeWhole(byte[] bytes) {
        Object value = json.read(bytes);
        if (!(value instanceof Map<?, ?> fields)
                || fields.size() != 2
                || !fields.containsKey("schema")
                || !fields.containsKey("payload")) {
            return DecodedValue.withoutSchema(value);
        }
        byte[] text = schemaText(bytes);
        Known found = known.stream()
                .filter(one -> Arrays.equals(one.text, text))
                .findFirst()
                .orElseGet(() -> remember(text, fields.get("schema")));
        return found.decode(fields.get("payload"));
    }

    private Known remember(byte[] text, @Nullable Object schema) {
        Known added = new Known(
                text,
                usesSchemas && schema instanceof Map<?, ?> object && object.containsKey("type")
                        ? new ConnectSchema(object)
                        : null);
        known.addFirst(added);
        knownBytes += text.length;
        while (known.size() > MAX_KNOWN_SCHEMAS || (knownBytes > MAX_KNOWN_BYTES && known.size() > 1)) {
            knownBytes -= known.removeLast().text.length;
        }
        return added;
    }

    /** The text of the field {@code schema} of a valid object, or {@code null} as text if that field is not an object. */
    private byte[] schemaText(byte[] bytes) {
        try (JsonParser parser = factory.createParser(bytes)) {
            parser.nextToken();
            while (!"schema".equals(parser.nextFieldName())) {
                parser.nextToken();
                parser.skipChildren();
            }
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return "null".getBytes(StandardCharsets.UTF_8);
            }
            int start = (int) parser.currentTokenLocation().getByteOffset();
            parser.skipChildren();
            // The parser reports no positions for UTF-16.
            return start < 0
                    ? bytes
                    : Arrays.copyOfRange(
                            bytes, start, (int) parser.currentTokenLocation().getByteOffset() + 1);
        } catch (IOException e) {
            throw RecordErrors.because("The data is not valid JSON: the field schema cannot be parsed");
        }
    }
}
