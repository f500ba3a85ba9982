// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.json.JsonSchemas;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Decodes JSON that has a JSON Schema. Types that the schema leaves open, and those of fields that it does not declare, are inferred
 * from the values. Values are not validated against the schema.
 */
final class JsonSchemaReader implements SchemaReader {
    @Override
    public String schemaType() {
        return "JSON";
    }

    @Override
    public Decoder decoder(RegisteredSchema schema, TypeMapping mapping) {
        Map<Integer, Source> sources = new HashMap<>();
        JsonSchemaColumn root = root(schema, mapping, sources);
        ValueSchema values = new ValueSchema(root.type(), sources);
        JsonDecoder json = new JsonDecoder();
        return bytes -> new DecodedValue(root.convert(json.read(bytes)), values, true, Change.WRITE);
    }

    @Override
    public Encoding encoding(RegisteredSchema schema, TypeMapping mapping) {
        return JsonSchemaEncoding.of(schema, decoder(schema, mapping));
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping) {
        Map<Integer, Source> sources = new HashMap<>();
        JsonSchemaColumn root = root(schema, mapping, sources);
        return List.of(() -> new ValueSchema(root.type(), sources));
    }

    private static JsonSchemaColumn root(RegisteredSchema schema, TypeMapping mapping, Map<Integer, Source> sources) {
        JsonSchemas schemas = JsonSchemas.parse(schema);
        return mapping == TypeMapping.V1
                ? new JsonSchemaColumnsV1(schemas).root()
                : new JsonSchemaColumns(schemas, sources).root();
    }
}
