// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The types that a schema allows for one value, after its references and combinations are resolved. It describes the value's parts lazily,
 * because schemas can be recursive: {@link JsonShapes#of} resolves them.
 *
 * @param kinds that the value can have; all if the schema leaves them open
 * @param format of a string; empty if there is none
 * @param properties of an object, in the order of the schema
 * @param others the other properties of an object; null if they are open
 * @param items of an array; null if they are open
 * @param annotations {@code title} and the keywords of Kafka Connect
 * @param origins the schemas that describe the parts, by identity. A shape with the origins of an enclosing one is recursive
 * @param isPartial whether the schema also allows values that the shape does not describe, such as further items of a tuple
 */
public record JsonShape(
        Set<Kind> kinds,
        String format,
        Map<String, Part> properties,
        @Nullable Part others,
        @Nullable Part items,
        Map<String, JsonNode> annotations,
        Set<JsonNode> origins,
        boolean isPartial) {

    /** The type {@code number} allows both INTEGER and FRACTION. */
    public enum Kind {
        NULL,
        BOOLEAN,
        INTEGER,
        FRACTION,
        STRING,
        ARRAY,
        OBJECT
    }

    /** A schema, or a combination of schemas, that has not been resolved. */
    public sealed interface Part permits JsonShapes.Single, JsonShapes.Combination {}

    public boolean isOpen() {
        return kinds.size() == Kind.values().length;
    }
}
