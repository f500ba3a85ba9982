// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.config.Secrets;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.RecordRows.Bytes;
import io.freshet.console.ScannedRecord.Prefix;
import io.freshet.schemas.api.RecordTexts;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.api.SchemaSource;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes of users' bytes what the console shows.
 *
 * @param registry the schema registry of the topic
 * @param texts reads by its schemas; asked for when the first such value comes
 * @param hasValueIds false if values have no schema ID, even if their first bytes look like one
 * @param isRaw shows all bytes as they are, to be sent again
 */
public record Payloads(
        String topic, SchemaSource registry, Supplier<RecordTexts> texts, boolean hasValueIds, boolean isRaw) {

    /** A larger key or value is shown without schema decoding. */
    private static final int MAX_DECODED_BYTES = 1 << 20;

    /** A text that would take more in JSON is shown in Base64. */
    private static final int MAX_TEXT_JSON_BYTES = 8 << 20;

    private static final int MAX_PROBLEM_LENGTH = 500;

    /** The same without schema decoding. */
    Payloads raw() {
        return new Payloads(topic, registry, texts, hasValueIds, true);
    }

    /** The same for a search that has no time left to query the registry or to decode. */
    Payloads outOfTime() {
        return new Payloads(
                topic,
                registry,
                () -> {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE, "The request ran out of time; open the record to decode it");
                },
                hasValueIds,
                isRaw);
    }

    Bytes key(ScannedRecord record, int maxBytes) {
        return read(record.key(), "-key", record.lastHeader(SchemaId.KEY_HEADER), maxBytes);
    }

    Bytes value(ScannedRecord record, int maxBytes) {
        Prefix value = record.value();
        if (value != null && !hasValueIds) {
            return plain(ByteBuffer.wrap(value.bytes()), value, -1, null, maxBytes);
        }
        return read(value, "-value", record.lastHeader(SchemaId.VALUE_HEADER), maxBytes);
    }

    Bytes header(@Nullable Prefix value, int maxBytes) {
        return read(value, "-value", null, maxBytes);
    }

    /** @param header that contains the schema ID; null if there is none */
    private Bytes read(@Nullable Prefix field, String subjectSuffix, byte @Nullable [] header, int maxBytes) {
        if (field == null) {
            return new Bytes(null, true, false, 0, -1, null, null, null);
        }
        ByteBuffer buffer = ByteBuffer.wrap(field.bytes());
        // Much binary data starts with a 1, so only a header is taken for a GUID.
        SchemaId prefix = isRaw || header != null ? null : SchemaId.at(buffer);
        int schemaId = -1;
        if (prefix != null && prefix.guid() == null && buffer.remaining() > prefix.sizeBytes()) {
            schemaId = prefix.id();
        } else if (isRaw || header == null) {
            return plain(buffer, field, -1, null, maxBytes);
        }
        String problem = null;
        // A small 8-byte number starts like the ID 0, which the built-in registry does not assign.
        boolean isDecoded = schemaId != 0 || registry instanceof SchemaSource.External;
        if (isDecoded && (Prefix.isCut(field) || field.size() > MAX_DECODED_BYTES)) {
            problem = "The data is too large to decode in the console";
        } else if (isDecoded) {
            try {
                byte[] prefixed = SchemaId.prefixed(header, field.bytes());
                return decoded(texts.get().read(registry, topic + subjectSuffix, prefixed), field, schemaId, maxBytes);
            } catch (FreshetException e) {
                String message = Secrets.redact(String.valueOf(e.getMessage()));
                problem = message.substring(0, Math.min(message.length(), MAX_PROBLEM_LENGTH));
            }
        }
        return plain(buffer, field, isDecoded ? schemaId : -1, problem, maxBytes);
    }

    private static Bytes decoded(RecordTexts.Text text, Prefix field, int schemaId, int maxBytes) {
        boolean isCut = text.json().length() > maxBytes;
        String shown = isCut ? text.json().substring(0, maxBytes) : text.json();
        String stored =
                Base64.getEncoder().encodeToString(Arrays.copyOf(field.bytes(), Math.min(field.size(), maxBytes)));
        return new Bytes(shown, true, isCut, field.size(), schemaId, text.format(), null, stored);
    }

    private Bytes plain(ByteBuffer shown, Prefix field, int schemaId, @Nullable String problem, int maxBytes) {
        int size = field.size();
        boolean isCut = shown.remaining() > maxBytes || Prefix.isCut(field);
        if (shown.remaining() > maxBytes) {
            shown.limit(shown.position() + maxBytes);
        }
        String text = text(shown, isCut);
        if (text != null && !(isRaw && text.indexOf('\0') >= 0) && RecordRows.jsonBytes(text) <= MAX_TEXT_JSON_BYTES) {
            return new Bytes(text, true, isCut, size, schemaId, null, problem, null);
        }
        byte[] raw = new byte[shown.remaining()];
        shown.get(raw);
        return new Bytes(Base64.getEncoder().encodeToString(raw), false, isCut, size, schemaId, null, problem, null);
    }

    /** Null if it is no UTF-8; a character that was cut in two is left out. */
    static @Nullable String text(ByteBuffer shown, boolean isCut) {
        ByteBuffer whole = shown.duplicate();
        CharBuffer text = CharBuffer.allocate(whole.remaining());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        boolean isText = decoder.decode(whole, text, !isCut).isUnderflow();
        return isText ? text.flip().toString() : null;
    }
}
