// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.List;
import java.util.function.Supplier;

/** Understands the schemas of one format. */
interface SchemaReader {
    /** How the registry calls the format. */
    String schemaType();

    /** A decoder for what follows the schema's id; INVALID if no table can hold such values. */
    Decoder decoder(RegisteredSchema schema, TypeMapping mapping);

    /** See {@link Decoder#schemas}. */
    List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping);
}
