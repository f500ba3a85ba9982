// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record types that a table has seen. {@link ColumnAliases} stores them under an ID that no column has: the names of the first type,
 * and, once there is a second type, an asterisk followed by the field that holds each row's type.
 */
record RecordTypes(ColumnAliases names) {
    private static final int ID = 0;
    private static final String TYPE_FIELD = "_type";
    private static final String MARK = "*";

    /** Bounds the size of the table property. */
    private static final int MAX_NAMES = 32;

    /** Whether the record type is the table's first one, or a version of it. */
    boolean isFirst(Source record) {
        Set<String> known = names.of(ID);
        return known.isEmpty() || namesOf(record).anyMatch(known::contains);
    }

    /** Null while the table has only one record type. */
    @Nullable
    String typeField() {
        return names.of(ID).stream()
                .filter(name -> name.startsWith(MARK))
                .map(name -> name.substring(MARK.length()))
                .findFirst()
                .orElse(null);
    }

    /** @param fields the top-level fields of the table and of the record, which the type's field must differ from */
    RecordTypes with(Source record, Set<String> fields) {
        ColumnAliases all = names;
        if (isFirst(record)) {
            for (String name : namesOf(record).toList()) {
                if (all.of(ID).size() < MAX_NAMES && !all.of(ID).contains(name)) {
                    all = all.with(ID, name);
                }
            }
        } else if (typeField() == null) {
            String field = TYPE_FIELD;
            for (int i = 1; fields.contains(field); i++) {
                field = TYPE_FIELD + "_" + i;
            }
            all = all.with(ID, MARK + field);
        }
        return new RecordTypes(all);
    }

    private static Stream<String> namesOf(Source record) {
        return Stream.concat(Stream.of(record.name()), record.formerNames().stream())
                .map(name -> name.length() > ColumnLimits.MAX_NAME_LENGTH || name.startsWith(MARK)
                        ? "#" + name.hashCode()
                        : name);
    }
}
