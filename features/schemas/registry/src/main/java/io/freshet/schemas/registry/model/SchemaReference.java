// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * A schema's reference to a version of a subject.
 *
 * @param subject as the client wrote it; without a context, it is in that of the referring schema
 */
public record SchemaReference(String name, String subject, int version) {
    /** Reads the field {@code references}. */
    public static List<SchemaReference> listOf(JsonNode schema) {
        JsonNode array = Json.field(schema, "references", JsonNode::isArray, "an array");
        if (array == null) {
            return List.of();
        }
        if (array.size() > Limits.REFERENCES) {
            throw ErrorCode.TOO_LARGE.because("A schema can have at most " + Limits.REFERENCES + " references");
        }
        return array.valueStream().map(SchemaReference::of).toList();
    }

    private static SchemaReference of(JsonNode json) {
        String name = Json.text(json, "name");
        String subject = Json.text(json, "subject");
        Integer version = Json.integer(json, "version");
        if (name == null || subject == null || version == null) {
            throw ApiError.invalidSchema("each reference needs a name, a subject and a version");
        }
        if (!Subject.isValidName(name)) {
            throw ApiError.invalidSchema(
                    "the name of a reference has at most " + Limits.NAME_BYTES + " bytes and no control characters");
        }
        return new SchemaReference(name, subject, version);
    }

    /** Writes the field {@code references}, unless there are none. */
    public static void write(List<SchemaReference> references, ObjectNode schema) {
        for (SchemaReference reference : references) {
            schema.withArrayProperty("references")
                    .addObject()
                    .put("name", reference.name)
                    .put("subject", reference.subject)
                    .put("version", reference.version);
        }
    }

    public Subject target(String context) {
        return Subject.parse(subject, context);
    }
}
