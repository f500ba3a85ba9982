// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/** The type of a column, in the JSON of Iceberg's metadata. It is a missing node if there is no such column. */
record Column(JsonNode type) {
    /** The suffix of the column that keeps the values that a rewrite could not convert. */
    static final String OLD = "_old";

    /** Such as {@code long}, {@code decimal} or {@code struct}; empty if there is no column. */
    String kind() {
        return (type.isObject() ? type.path("type") : type).asText().split("\\(", 2)[0];
    }

    boolean exists() {
        return !type.isMissingNode();
    }

    List<String> names() {
        return type.path("fields")
                .valueStream()
                .map(field -> field.path("name").asText())
                .toList();
    }

    Column child(String name) {
        return new Column(type.path("fields")
                .valueStream()
                .filter(field -> field.path("name").asText().equals(name))
                .map(field -> field.path("type"))
                .findFirst()
                .orElse(MissingNode.getInstance()));
    }

    Column element() {
        return new Column(type.path(type.has("element") ? "element" : "value"));
    }

    boolean has(String path) {
        Column column = this;
        for (String name : path.split("\\.", -1)) {
            column = column.child(name);
        }
        return column.exists();
    }

    /** The number of columns below this one. */
    int count() {
        return type.findValues("name").size();
    }
}
