// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import io.freshet.schemas.registry.format.JsonTrees;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the first problems that are found in one of the reader's schemas. */
final class Problems {
    private static final int MAX = 20;

    private final Node reader;
    private final Set<String> messages = new LinkedHashSet<>();

    Problems(Node reader) {
        this.reader = reader;
    }

    void add(String rule, String reason) {
        addAll(List.of(rule + " at " + reader.location + ": " + reason));
    }

    void addProperty(String rule, String name, String reason) {
        addAll(List.of(rule + " at " + Syntax.child(reader.location + "/properties", name) + ": " + reason));
    }

    void addUnjudged(String keyword) {
        add(
                "KEYWORD_CHANGED",
                "the reader's " + quote(keyword)
                        + " is new or affected by the change, and the registry cannot prove that it "
                        + "accepts all that the writer may write. Keep this part of the schema unchanged, or remove the keyword from the reader");
    }

    void addAll(List<String> more) {
        for (String message : more) {
            if (!isFull()) {
                messages.add(message);
            }
        }
    }

    boolean isFull() {
        return messages.size() >= MAX;
    }

    List<String> list() {
        return List.copyOf(messages);
    }

    static String quote(Object part) {
        return "'" + JsonTrees.abbreviate(part) + "'";
    }
}
