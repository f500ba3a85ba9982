// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.time.temporal.ChronoUnit;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * The type that a user has chosen for a field.
 *
 * @param type of the column, without meaningful ids
 * @param isJson whether the column, or the innermost element or map value, holds JSON text
 * @param unit of numbers for a date, time or timestamp at that place; null if none is given
 */
public record DeclaredType(
        Type type, boolean isJson, @Nullable ChronoUnit unit) {
    /** Whether it is {@code variant} or {@code json}. */
    boolean holdsAnyValue() {
        return type.isVariantType() || (isJson && type.isPrimitiveType());
    }

    /** Whether a column has this type. The text of a list or map type leaves out the ids. */
    boolean matches(Type column) {
        return type.toString().equals(column.toString());
    }
}
