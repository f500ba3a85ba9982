// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The values of {@code schemaType}. */
public enum SchemaType {
    JSON,
    PROTOBUF,
    AVRO;

    public static SchemaType parse(@Nullable String text) {
        try {
            return text == null || text.isEmpty() ? AVRO : valueOf(text);
        } catch (IllegalArgumentException e) {
            throw ApiError.invalidSchema("schemaType must be one of " + Arrays.toString(values()));
        }
    }
}
