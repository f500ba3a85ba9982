// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** A schema as clients send and receive it. */
public record Definition(SchemaType type, String text, List<SchemaReference> references, Contract contract) {
    /** The text is empty if the field is absent. */
    public static Definition of(JsonNode json) {
        return new Definition(
                SchemaType.parse(Json.text(json, "schemaType")),
                Objects.requireNonNullElse(Json.text(json, "schema"), ""),
                SchemaReference.listOf(json),
                Contract.of(json));
    }

    /** Adds its fields to {@code json}. Clients take a schema without a type for Avro. */
    public ObjectNode write(ObjectNode json) {
        if (type != SchemaType.AVRO) {
            json.put("schemaType", type.name());
        }
        SchemaReference.write(references, json);
        contract.write(json);
        return json.put("schema", text);
    }

    public Definition withText(String other) {
        return new Definition(type, other, references, contract);
    }

    public Definition withContract(Contract other) {
        return new Definition(type, text, references, other);
    }

    public Definition requireWithinLimits() {
        if (text.length() > Limits.SCHEMA_BYTES || text.getBytes(StandardCharsets.UTF_8).length > Limits.SCHEMA_BYTES) {
            throw ErrorCode.TOO_LARGE.because("The schema is larger than " + Limits.SCHEMA_BYTES
                    + " bytes. Split it into schemas that reference each other");
        }
        ObjectNode json = Json.object();
        contract.write(json);
        if (Json.write(json).length() > Limits.CONTRACT_LENGTH) {
            throw ErrorCode.TOO_LARGE.because(
                    "The metadata and the rule set are larger than " + Limits.CONTRACT_LENGTH + " bytes");
        }
        return this;
    }
}
