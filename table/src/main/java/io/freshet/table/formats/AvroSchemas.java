// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import io.freshet.table.columns.Unfit;
import io.freshet.table.registry.RegisteredSchema;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

/** Reads schemas of Avro, with those that they refer to. */
final class AvroSchemas {
    private AvroSchemas() {}

    static Schema parse(RegisteredSchema schema) {
        try {
            Schema.Parser parser = new Schema.Parser();
            parser.setValidateDefaults(false);
            schema.references().forEach(reference -> parser.parse(reference.text()));
            return parser.parse(schema.text());
        } catch (AvroRuntimeException e) {
            throw Unfit.because("The schema cannot be parsed: " + e.getMessage());
        }
    }
}
