// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.EmbeddedJson;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** JSON text that a decoder has written for a part of a value. */
record EmbeddedText(String text) implements EmbeddedJson {
    private static final JsonDecoder JSON = new JsonDecoder();

    @Override
    public @Nullable Object parse() {
        return JSON.read(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return text;
    }
}
