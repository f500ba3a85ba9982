// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.Locale;
import java.util.Set;

/** Checks that each column belongs to a field, has its name, and has the kind of its first value or its declared type. */
record SchemaCheck(ColumnRules rules) {
    static final Set<String> OWN_COLUMNS = Set.of("_kafka", "_key", "_exact");

    void check(Field field, Column column) {
        String declared = rules.declaredType(field.path());
        if (!declared.isEmpty()
                && column.kind().equals(declared.equals("json") ? "string" : declared.split("\\(", 2)[0])) {
            return;
        }
        if (!declared.isEmpty() && rules.settled().contains(field.path())) {
            throw new AssertionError(
                    "The column " + field.path() + " is a " + column.kind() + ", but is declared as " + declared);
        }
        if (rules.isDropped(field.path())) {
            throw new AssertionError("The dropped column " + field.path() + " has returned");
        }
        if (!kindsOf(field).contains(column.kind())) {
            throw new AssertionError("The column " + field.path() + " is a " + column.kind()
                    + ", but its first value was a " + field.kind());
        }
        switch (field.kind()) {
            case LIST, MAP -> check(field.element(), column.element());
            default -> column.names().forEach(name -> checkChild(field, name, column.child(name)));
        }
    }

    private void checkChild(Field struct, String name, Column column) {
        boolean hasOldValues = struct.children().stream()
                .anyMatch(child -> name.equals(child.name() + Column.OLD)
                        && !rules.declaredType(child.path()).isEmpty());
        if (!hasOldValues && !OWN_COLUMNS.contains(name)) {
            check(
                    struct.child(name)
                            .orElseThrow(() -> new AssertionError(
                                    "No field has the name of the column " + struct.path() + "." + name)),
                    column);
        }
    }

    private static Set<String> kindsOf(Field field) {
        return switch (field.kind()) {
            case INT, LONG -> Set.of("int", "long", "double");
            default -> Set.of(field.kind().name().toLowerCase(Locale.ROOT));
        };
    }
}
