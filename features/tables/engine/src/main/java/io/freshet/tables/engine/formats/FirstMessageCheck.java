// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.google.protobuf.Descriptors.Descriptor;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.Table;

/**
 * Protobuf values without an ID are decoded as the first message of a schema. This rejects a schema that has another message
 * above the one that fills the table, because the values would be decoded as that other message.
 */
record FirstMessageCheck(SchemaReader reader, Table table) implements SchemaReader {
    /** See {@link io.freshet.tables.engine.columns.NumberedField#key()}. */
    private static final Pattern MESSAGE_OF_KEY = Pattern.compile("[^/#]*+/([^/#]++)#");

    @Override
    public String schemaType() {
        return reader.schemaType();
    }

    @Override
    public Decoder decoder(RegisteredSchema schema, TypeMapping mapping) {
        return reader.decoder(checked(schema), mapping);
    }

    @Override
    public Encoding encoding(RegisteredSchema schema, TypeMapping mapping) {
        return reader.encoding(checked(schema), mapping);
    }

    @Override
    public boolean mayHaveWritten(RegisteredSchema schema) {
        return reader.mayHaveWritten(schema) && problem(schema).isEmpty();
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping) {
        return reader.schemas(checked(schema), mapping);
    }

    private RegisteredSchema checked(RegisteredSchema schema) {
        problem(schema).ifPresent(reason -> {
            throw RecordErrors.because(reason);
        });
        return schema;
    }

    private Optional<String> problem(RegisteredSchema schema) {
        Map<Integer, Set<String>> keys = ColumnAliases.of(table).byColumn();
        Set<String> known = new HashSet<>();
        table.schema().columns().stream()
                .flatMap(column -> keys.getOrDefault(column.fieldId(), Set.of()).stream())
                .map(MESSAGE_OF_KEY::matcher)
                .filter(Matcher::lookingAt)
                .forEach(key -> known.add(key.group(1)));
        List<Descriptor> messages = ProtobufMessages.of(schema, false).topLevel();
        Descriptor used = messages.stream()
                .filter(message -> known.contains(message.getName()))
                .findFirst()
                .orElse(null);
        if (used != null && used.getIndex() > 0) {
            return Optional.of("The table has rows of the message " + used.getName()
                    + ", but with table.schema.subject, values are decoded as the first message, which is "
                    + messages.get(0).getName() + "; register a version that declares " + used.getName() + " first");
        }
        return Optional.empty();
    }
}
