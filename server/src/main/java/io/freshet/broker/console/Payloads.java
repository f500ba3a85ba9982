// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import io.freshet.broker.console.RecordRows.Bytes;
import io.freshet.common.FreshetException;
import io.freshet.common.table.RecordTexts;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes of users' bytes what the console shows.
 *
 * @param registry the schema registry of the topic; empty without one
 * @param texts reads by its schemas; asked for when the first such value comes
 * @param isRaw shows all bytes as they are, to be sent again
 */
public record Payloads(String registry, Supplier<RecordTexts> texts, boolean isRaw) {
    private static final int SCHEMA_PREFIX_BYTES = 5;

    /** The same without a look at schemas. */
    Payloads raw() {
        return new Payloads(registry, texts, true);
    }

    Bytes read(@Nullable ByteBuffer buffer, int maxBytes) {
        if (buffer == null) {
            return new Bytes(null, true, false, 0, -1, null, null);
        }
        boolean hasSchema = !isRaw && buffer.remaining() > SCHEMA_PREFIX_BYTES && buffer.get(buffer.position()) == 0;
        if (!hasSchema) {
            return plain(buffer.duplicate(), buffer.remaining(), -1, null, maxBytes);
        }
        int schemaId = buffer.getInt(buffer.position() + 1);
        String problem = null;
        if (!registry.isEmpty()) {
            try {
                return decoded(buffer, schemaId, maxBytes);
            } catch (FreshetException e) {
                problem = e.getMessage();
            }
        }
        ByteBuffer rest = buffer.duplicate();
        rest.position(rest.position() + SCHEMA_PREFIX_BYTES);
        return plain(rest, buffer.remaining(), schemaId, problem, maxBytes);
    }

    private Bytes decoded(ByteBuffer buffer, int schemaId, int maxBytes) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        RecordTexts.Text text = texts.get().read(registry, bytes);
        boolean isCut = text.json().length() > maxBytes;
        String shown = isCut ? text.json().substring(0, maxBytes) : text.json();
        return new Bytes(shown, true, isCut, bytes.length, schemaId, text.format(), null);
    }

    private Bytes plain(ByteBuffer shown, int size, int schemaId, @Nullable String problem, int maxBytes) {
        boolean isCut = shown.remaining() > maxBytes;
        if (isCut) {
            shown.limit(shown.position() + maxBytes);
        }
        String text = text(shown, isCut);
        if (text != null && !(isRaw && text.indexOf('\0') >= 0)) {
            return new Bytes(text, true, isCut, size, schemaId, null, problem);
        }
        byte[] raw = new byte[shown.remaining()];
        shown.get(raw);
        return new Bytes(Base64.getEncoder().encodeToString(raw), false, isCut, size, schemaId, null, problem);
    }

    /** Null if it is no UTF-8; a character that was cut in two is left out. */
    private static @Nullable String text(ByteBuffer shown, boolean isCut) {
        ByteBuffer whole = shown.duplicate();
        CharBuffer text = CharBuffer.allocate(whole.remaining());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        boolean isText = decoder.decode(whole, text, !isCut).isUnderflow();
        return isText ? text.flip().toString() : null;
    }
}
