// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.columns.JsonColumns;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.formats.JsonDecoder;
import java.util.List;
import java.util.Map;

/** Converts stored text between JSON and plain text, for columns that keep the type string. Used by one thread. */
final class Requoting {
    private final JsonDecoder json = new JsonDecoder();
    private final JsonColumns before;
    private final JsonColumns after;

    Requoting(JsonColumns before, JsonColumns after) {
        this.before = before;
        this.after = after;
    }

    /** In a mixed column, text that is valid JSON is taken for JSON. So is an object or array in any column. */
    String convert(String text, int id) {
        boolean needsJson = after.declared().contains(id);
        if (!before.mixed().contains(id) && before.declared().contains(id) == needsJson) {
            return text;
        }
        Object value = json.parse(text);
        if (!needsJson) {
            return value instanceof String plain ? plain : text;
        }
        boolean isJson = before.mayHaveJson(id)
                ? value != null || text.equals("null")
                : value instanceof Map || value instanceof List;
        return isJson ? text : JsonText.of(text);
    }
}
