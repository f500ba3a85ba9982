// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.List;
import java.util.function.Supplier;

/** Understands the schemas of one format. */
interface SchemaReader {
    /** How the registry calls the format. */
    String schemaType();

    /** A decoder for what follows the schema's id; INVALID if no table can hold such values. */
    Decoder decoder(RegisteredSchema schema, TypeMapping mapping);

    /** The same for values without an ID. */
    Encoding encoding(RegisteredSchema schema, TypeMapping mapping);

    /** False for a version that cannot have written the table's values, whatever their bytes are. */
    default boolean mayHaveWritten(RegisteredSchema schema) {
        return schema.type().equals(schemaType());
    }

    /** Returns {@code schema}; INVALID if it has another format. */
    default RegisteredSchema requireType(RegisteredSchema schema) {
        if (!schema.type().equals(schemaType())) {
            throw RecordErrors.because("The schema has type " + schema.type() + ", not " + schemaType());
        }
        return schema;
    }

    /** See {@link Decoder#schemas}. */
    List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping);
}
