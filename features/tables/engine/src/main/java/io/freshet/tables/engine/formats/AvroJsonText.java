// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.formats.AvroColumns.Reader;
import java.io.IOException;
import java.io.StringWriter;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;

/**
 * Reads a value of a recursive Avro type as JSON text. A union of several types other than null is an object whose only field is the
 * branch's full name, as in Avro's JSON encoding. Not thread-safe.
 */
final class AvroJsonText {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_DEPTH = 300;

    /** Names come from the schema and take no bytes in the data, so long ones count as several values. */
    private static final int CHARACTERS_PER_VALUE = 32;

    private final TypeMapping mapping;
    private final Map<Schema, Reader> simpleTypes = new IdentityHashMap<>();

    AvroJsonText(TypeMapping mapping) {
        this.mapping = mapping;
    }

    String read(Schema schema, AvroInput input) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            copy(schema, input, json);
        } catch (IOException e) {
            throw RecordErrors.because("The data cannot be written as JSON text: " + e.getMessage());
        }
        return text.toString();
    }

    private void copy(Schema schema, AvroInput input, JsonGenerator json) throws IOException {
        if (json.getOutputContext().getNestingDepth() > MAX_DEPTH) {
            throw RecordErrors.because(
                    "The data contains a recursive value that is nested more than " + MAX_DEPTH + " levels deep");
        }
        switch (schema.getType()) {
            case RECORD -> {
                json.writeStartObject();
                for (Schema.Field field : schema.getFields()) {
                    json.writeFieldName(counted(field.name(), input));
                    copy(field.schema(), input, json);
                }
                json.writeEndObject();
            }
            case ARRAY -> {
                json.writeStartArray();
                copyBlocks(schema.getElementType(), false, input, json);
                json.writeEndArray();
            }
            case MAP -> {
                json.writeStartObject();
                copyBlocks(schema.getValueType(), true, input, json);
                json.writeEndObject();
            }
            case UNION -> copyBranch(schema.getTypes(), input, json);
            case NULL -> json.writeNull();
            case ENUM -> {
                List<String> symbols = schema.getEnumSymbols();
                json.writeString(counted(symbols.get(input.readIndex(symbols.size())), input));
            }
            default -> {
                Reader reader = simpleTypes.computeIfAbsent(
                        schema, type -> AvroSimpleTypes.node(type, mapping).reader());
                json.writeRawValue(JsonText.of(reader.read(input)));
            }
        }
    }

    private void copyBlocks(Schema values, boolean hasKeys, AvroInput input, JsonGenerator json) throws IOException {
        for (long count = input.readBlock(); count > 0; count = input.readBlock()) {
            for (long i = 0; i < count; i++) {
                input.count(1);
                if (hasKeys) {
                    json.writeFieldName(input.readString());
                }
                copy(values, input, json);
            }
        }
    }

    private void copyBranch(List<Schema> branches, AvroInput input, JsonGenerator json) throws IOException {
        Schema branch = branches.get(input.readIndex(branches.size()));
        if (branch.isNullable()
                || branches.size() == 1
                || (branches.size() == 2 && branches.stream().anyMatch(Schema::isNullable))) {
            copy(branch, input, json);
            return;
        }
        json.writeStartObject();
        json.writeFieldName(counted(branch.getFullName(), input));
        copy(branch, input, json);
        json.writeEndObject();
    }

    private static String counted(String name, AvroInput input) {
        input.count(1 + name.length() / CHARACTERS_PER_VALUE);
        return name;
    }
}
