// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The fields that were declared, excluded or dropped, by their paths. Not thread-safe. */
final class ColumnRules {
    private final Map<String, Declaration> declarations = new HashMap<>();

    /** The declarations and exclusions that apply to all rows, because the table was created or rewritten with them. */
    private final Set<String> settled = new HashSet<>();

    /** The ID of the first record of which the field is not written. */
    private final Map<String, Integer> hidden = new HashMap<>();

    private final Set<String> excluded = new TreeSet<>();
    private final Set<String> dropped = new HashSet<>();

    private record Declaration(String type, int firstId) {}

    ColumnRules(Plan plan) {
        plan.declared().forEach((path, type) -> declare(path, type, 0));
        settle();
    }

    void declare(String path, String type, int firstId) {
        declarations.putIfAbsent(path, new Declaration(type, firstId));
    }

    void settle() {
        settled.addAll(declarations.keySet());
        settled.addAll(excluded);
    }

    Set<String> settled() {
        return Set.copyOf(settled);
    }

    void rollBack(Set<String> settledEarlier) {
        settled.retainAll(settledEarlier);
    }

    /** Returns all excluded fields. */
    Set<String> exclude(String path, int firstId) {
        hidden.putIfAbsent(path, firstId);
        excluded.add(path);
        return excluded;
    }

    void drop(String path, int firstId) {
        hidden.putIfAbsent(path, firstId);
        dropped.add(path);
    }

    /** Empty if the field is not declared. */
    String declaredType(String path) {
        Declaration declaration = declarations.get(path);
        return declaration == null ? "" : declaration.type();
    }

    boolean wasDeclaredFor(String path, Sent record) {
        Declaration declaration = declarations.get(path);
        return declaration != null && (settled.contains(path) || record.id() >= declaration.firstId());
    }

    boolean isDropped(String path) {
        return dropped.contains(path);
    }

    /** An earlier row keeps the value until a repair writes it again. */
    boolean mayBeHidden(String path) {
        return hidden.containsKey(path);
    }

    boolean mustBeHidden(String path, Sent record) {
        return hidden.containsKey(path) && (settled.contains(path) || record.id() >= hidden.get(path));
    }

    boolean hidesFieldsOf(Sent record) {
        return hidden.values().stream().anyMatch(firstId -> record.id() >= firstId);
    }
}
