// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import org.jspecify.annotations.Nullable;

/**
 * What a key or value says.
 *
 * @param value a map, a list, or one of Java's simple types, times and bytes
 * @param schema the same object for all values of one schema; null if only the value tells
 * @param isOpen whether the value may have fields that its schema does not name
 * @param change what it does to the table
 */
public record Decoded(@Nullable Object value, @Nullable ValueSchema schema, boolean isOpen, Change change) {
    static Decoded withSchema(@Nullable Object value, ValueSchema schema) {
        return new Decoded(value, schema, false, Change.WRITE);
    }

    static Decoded withoutSchema(@Nullable Object value) {
        return new Decoded(value, null, true, Change.WRITE);
    }

    Decoded from(String sourceTable, long position) {
        return new Decoded(value, schema, isOpen, change.from(sourceTable, position));
    }
}
