// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * The value type that a schema defines.
 *
 * @param type the required column type; null if the values are always null
 * @param sources the names that the fields of {@code type} have in values, by field ID; the default is the field's own name
 */
public record ValueSchema(@Nullable Type type, Map<Integer, Source> sources) {
    /** The key in {@code sources} of the full name and the aliases of an Avro record type. */
    public static final int RECORD_ID = -1;

    /** The same schema, whose numbered fields fill their columns without renaming them. */
    public ValueSchema withoutRenames() {
        Map<Integer, Source> all = new HashMap<>(sources);
        all.replaceAll((id, source) -> new Source(source.name, source.formerNames, source.declaration, false));
        return new ValueSchema(type, all);
    }

    /**
     * @param name in decoded values
     * @param formerNames of the field
     * @param declaration null in formats whose fields always go to the column of their name or number
     * @param mayRename whether a numbered field gives its name to the column of its number
     */
    public record Source(
            String name, Set<String> formerNames, @Nullable Declaration declaration, boolean mayRename) {
        public Source(String name, Set<String> formerNames, @Nullable Declaration declaration) {
            this(name, formerNames, declaration, true);
        }

        public Source(String name, Set<String> formerNames) {
            this(name, formerNames, null);
        }
    }

    /**
     * How a schema declares a field, list element or map value. It decides where values go if their column has another type.
     *
     * @param typeName the name that the type has as a branch of a union
     * @param isUnion whether the type is a struct with a field for each branch
     */
    public record Declaration(String typeName, boolean isUnion) {}
}
