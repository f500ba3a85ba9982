// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Guids;
import io.freshet.schemas.registry.model.Json;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The body of a registration.
 *
 * @param id 0 if the registry chooses it
 * @param version 0 if the registry chooses it
 * @param guid only for an import, like the remaining components
 */
public record Submission(
        Definition schema,
        int id,
        int version,
        @Nullable String guid,
        @Nullable Long createdMs,
        boolean isDeleted) {

    public static Submission of(JsonNode body) {
        if (!body.path("schemaTagsToAdd").isEmpty()
                || !body.path("schemaTagsToRemove").isEmpty()) {
            throw ApiError.unsupported("editing tags. Put the tags into the schema or its metadata");
        }
        String guid = Json.text(body, "guid");
        JsonNode createdMs =
                Json.field(body, "ts", value -> value.isIntegralNumber() && value.canConvertToLong(), "an integer");
        JsonNode isDeleted = Json.field(body, "deleted", JsonNode::isBoolean, "true or false");
        return new Submission(
                Definition.of(body),
                positive(body, "id"),
                positive(body, "version"),
                guid == null || guid.isEmpty()
                        ? null
                        : Guids.parse(guid)
                                .orElseThrow(
                                        () -> ErrorCode.INVALID_REQUEST.because("The field 'guid' must be a UUID")),
                createdMs == null ? null : createdMs.longValue(),
                isDeleted != null && isDeleted.booleanValue());
    }

    /** Clients send 0 or -1 for an absent number. */
    private static int positive(JsonNode body, String field) {
        return Math.max(0, Objects.requireNonNullElse(Json.integer(body, field), 0));
    }
}
