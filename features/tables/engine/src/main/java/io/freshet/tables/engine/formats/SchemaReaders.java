// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.rows.ColumnFormat;

/** The reader of each format with schemas. */
final class SchemaReaders {
    private SchemaReaders() {}

    /** @param hasId whether values begin with the id of their schema */
    static SchemaReader of(ColumnFormat format, boolean hasId, boolean isKey) {
        return switch (format) {
            case avro -> new AvroSchemaReader(hasId);
            case jsonschema -> new JsonSchemaReader();
            case protobuf -> new ProtobufSchemaReader(hasId, isKey);
            default -> throw new IllegalArgumentException(format + " does not use schemas");
        };
    }
}
