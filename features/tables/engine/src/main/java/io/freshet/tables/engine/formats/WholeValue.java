// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.NumberedField;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Turns a value that is declared as a whole into an object with the one field {@value DeclaredTypes#WHOLE}, which is like any declared field. */
final class WholeValue {
    private WholeValue() {}

    static DecodedValue asField(DecodedValue decoded, ColumnFormat format) {
        if (!decoded.change().unchanged().isEmpty()) {
            throw RecordErrors.because("The change event omits the unchanged values of "
                    + String.join(", ", new TreeSet<>(decoded.change().unchanged()))
                    + " (TOAST), which have no columns to be taken from; set the source table's REPLICA IDENTITY to FULL,"
                    + " or declare single fields instead of " + DeclaredTypes.WHOLE + " in " + DeclaredTypes.SETTING);
        }
        Object value = format == ColumnFormat.protobuf ? withoutType(decoded.value()) : decoded.value();
        return new DecodedValue(Collections.singletonMap(DeclaredTypes.WHOLE, value), null, true, decoded.change());
    }

    /** The name of the message is not one of its fields. */
    private static @Nullable Object withoutType(@Nullable Object value) {
        if (!(value instanceof Map<?, ?> fields)) {
            return value;
        }
        Map<?, ?> own = new LinkedHashMap<>(fields);
        own.remove(NumberedField.TYPE_KEY);
        return own;
    }
}
