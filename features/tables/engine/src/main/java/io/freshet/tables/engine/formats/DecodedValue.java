// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import org.jspecify.annotations.Nullable;

/**
 * A decoded key or value.
 *
 * @param value a map, a list, or a simple Java value, including times and bytes
 * @param schema the same instance for all values of one schema; null if the type must be inferred from the value
 * @param isOpen whether the value may have fields that its schema does not declare
 * @param change its effect on the table
 */
public record DecodedValue(@Nullable Object value, @Nullable ValueSchema schema, boolean isOpen, Change change) {
    static DecodedValue withSchema(@Nullable Object value, ValueSchema schema) {
        return new DecodedValue(value, schema, false, Change.WRITE);
    }

    static DecodedValue withoutSchema(@Nullable Object value) {
        return new DecodedValue(value, null, true, Change.WRITE);
    }

    DecodedValue from(String sourceTable, long position) {
        return new DecodedValue(value, schema, isOpen, change.from(sourceTable, position));
    }
}
