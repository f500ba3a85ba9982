// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;

/** The version of JSON Schema that a document declares. */
enum Draft {
    V4,
    V6,
    V7,
    V2019,
    V2020,
    /** No or an unknown {@code $schema}: the keywords of all drafts apply. */
    UNDECLARED;

    static Draft of(JsonNode document) {
        String address = document.path("$schema").asText();
        if (address.contains("/draft-04/")) {
            return V4;
        } else if (address.contains("/draft-06/")) {
            return V6;
        } else if (address.contains("/draft-07/")) {
            return V7;
        } else if (address.contains("/draft/2019-09/")) {
            return V2019;
        }
        return address.contains("/draft/2020-12/") ? V2020 : UNDECLARED;
    }

    /** False for a keyword that only other drafts define. */
    boolean has(String keyword) {
        return this == UNDECLARED
                || switch (keyword) {
                    case "const", "contains", "propertyNames" -> this != V4;
                    case "if", "then", "else" -> compareTo(V7) >= 0;
                    case "dependentRequired",
                            "dependentSchemas",
                            "minContains",
                            "maxContains",
                            "unevaluatedItems",
                            "unevaluatedProperties" -> compareTo(V2019) >= 0;
                    case "prefixItems" -> this == V2020;
                    case "dependencies" -> compareTo(V7) <= 0;
                    default -> true;
                };
    }
}
