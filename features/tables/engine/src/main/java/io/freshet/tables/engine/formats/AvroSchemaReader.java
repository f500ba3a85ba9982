// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.schemas.formats.avro.AvroSchemas;
import io.freshet.tables.engine.columns.ColumnLimits;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.List;
import java.util.function.Supplier;
import org.apache.avro.Schema;

/** Decodes Avro's binary encoding with the writer's schema. */
final class AvroSchemaReader implements SchemaReader {
    private final boolean hasId;

    /** @param hasId whether the data comes from a schema registry serializer */
    AvroSchemaReader(boolean hasId) {
        this.hasId = hasId;
    }

    @Override
    public String schemaType() {
        return "AVRO";
    }

    @Override
    public Decoder decoder(RegisteredSchema schema, TypeMapping mapping) {
        Schema parsed = AvroSchemas.parse(schema);
        AvroColumns columns = new AvroColumns(mapping);
        AvroColumns.Node root = columns.root(parsed);
        ValueSchema values = new ValueSchema(root.type(), columns.sources());
        Decoder decoder = bytes -> {
            AvroInput input = new AvroInput(bytes, ColumnLimits.MAX_VALUES);
            Object value = root.reader().read(input);
            input.requireEnd();
            return DecodedValue.withSchema(value, values);
        };
        if (!hasId || parsed.getType() != Schema.Type.BYTES) {
            return decoder;
        }
        // V1 has always removed a length, which some serializers write.
        return bytes -> decoder.decode(
                mapping == TypeMapping.V1 && startsWithLength(bytes) ? bytes : AvroInput.withLength(bytes));
    }

    @Override
    public Encoding encoding(RegisteredSchema schema, TypeMapping mapping) {
        return AvroEncoding.of(AvroSchemas.parse(schema), decoder(schema, mapping));
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping) {
        AvroColumns columns = new AvroColumns(mapping);
        AvroColumns.Node root = columns.root(AvroSchemas.parse(schema));
        return List.of(() -> new ValueSchema(root.type(), columns.sources()));
    }

    private static boolean startsWithLength(byte[] bytes) {
        try {
            AvroInput input = new AvroInput(bytes);
            return input.readLong() == input.remaining();
        } catch (FreshetException e) {
            return false;
        }
    }
}
