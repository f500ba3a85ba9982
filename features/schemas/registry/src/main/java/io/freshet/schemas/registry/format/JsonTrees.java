// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** For the formats that are written in JSON. */
public final class JsonTrees {
    private static final int MAX_QUOTED_LENGTH = 200;

    private JsonTrees() {}

    /** A copy in which the keys of all objects are sorted. */
    public static JsonNode sorted(JsonNode tree) {
        if (tree.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            for (Map.Entry<String, JsonNode> entry :
                    tree.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
                copy.set(entry.getKey(), sorted(entry.getValue()));
            }
            return copy;
        }
        if (tree.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            for (JsonNode element : tree) {
                copy.add(sorted(element));
            }
            return copy;
        }
        return tree;
    }

    /** Shortens a part of a schema for a message. */
    public static String abbreviate(Object part) {
        String text = part.toString();
        return text.length() <= MAX_QUOTED_LENGTH ? text : text.substring(0, MAX_QUOTED_LENGTH) + "...";
    }
}
