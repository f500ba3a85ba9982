// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.formats.SchemaTrial;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a new version agrees with the writer. */
class SchemaTrialTest {
    @TempDir
    Path directory;

    private static String record(String name, String fields) {
        return "{'type': 'record', 'name': '" + name + "', 'fields': [" + fields + "]}";
    }

    private static String amount(String type) {
        return "{'name': 'amount', 'type': " + type + "}";
    }

    private static Optional<String> rejection(SchemaTopic topic, String type, String text) {
        RowSettings settings = RowSettings.of(topic.published.settings);
        return SchemaTrial.rejection(
                new GrowingTable(topic.table(), ConfiguredArrangement.of(settings)),
                settings,
                false,
                new RegisteredSchema(type, text.replace('\'', '"'), List.of()));
    }

    @Test
    void anAvroVersionIsRejectedExactlyIfItsRecordsBecomeDeadLetters() throws IOException {
        List<List<String>> versions = List.of(
                List.of(record("Order", amount("'long'")), "{'amount': 2}"),
                List.of(record("Order", amount("'double'")), "{'amount': 19.99}"),
                List.of(record("Order", amount("'string'")), "{'amount': 'two'}"),
                List.of(record("Order", amount("{'type': 'array', 'items': 'int'}")), "{'amount': []}"),
                List.of("'string'", "'text'"),
                List.of(record("Order", amount("['int', 'string']")), "{'amount': {'string': 'two'}}"),
                List.of(record("Refund", amount("'boolean'")), "{'amount': true}"));
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "avro", TypeMapping.V2)) {
            topic.addAvro(record("Order", amount("'int'")), "{'amount': 1}");
            topic.publish();
            for (List<String> version : versions) {
                int before = topic.letters().size();
                Optional<String> reason = rejection(topic, "AVRO", version.get(0));
                topic.addAvro(version.get(0), version.get(1));
                topic.publish();
                assertThat(topic.letters()).as(version.get(0)).hasSize(before + (reason.isPresent() ? 1 : 0));
            }
            assertThat(topic.letters()).hasSize(4);
            assertThat(rejection(topic, "JSON", "{}")).contains("The schema has type JSON, not AVRO");
        }
    }

    @Test
    void theRowOfADebeziumEventIsChecked() throws IOException {
        UnaryOperator<String> event = type -> record(
                "Envelope",
                "{'name': 'op', 'type': 'string'}, {'name': 'after', 'type': " + record("Value", amount(type)) + "}");
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "avro", TypeMapping.V2)) {
            topic.published.settings.put("table.envelope", "debezium");
            topic.addAvro(event.apply("'int'"), "{'op': 'c', 'after': {'amount': 1}}");
            assertThat(topic.publish()).hasSize(1);
            assertThat(rejection(topic, "AVRO", event.apply("'long'"))).isEmpty();
            assertThat(rejection(topic, "AVRO", event.apply("'boolean'")).orElseThrow())
                    .contains("The field amount has type boolean");
        }
    }

    @Test
    void aJsonSchemaIsChecked() throws IOException {
        UnaryOperator<String> schema = type -> "{'type': 'object', 'properties': {'amount': {'type': '" + type + "'}}}";
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "jsonschema", TypeMapping.V2)) {
            topic.addJson(schema.apply("integer"), "{'amount': 1}");
            topic.publish();
            assertThat(rejection(topic, "JSON", schema.apply("number")).orElseThrow())
                    .contains("declare the field as double");
            assertThat(rejection(topic, "JSON", "{}")).isEmpty();
            assertThat(rejection(topic, "JSON", schema.apply("boolean")).orElseThrow())
                    .contains("The field amount has type boolean");
            topic.published.settings.put("table.column.types", "amount:long");
            assertThat(rejection(topic, "JSON", schema.apply("number"))).isEmpty();
        }
    }

    @Test
    void aProtobufVersionIsRejectedExactlyIfItsRecordsBecomeDeadLetters() throws IOException {
        String syntax = "syntax = \"proto3\"; ";
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "protobuf", TypeMapping.V2)) {
            for (String fields : List.of(
                    "int32 amount = 1;",
                    "int64 amount = 1;",
                    "string amount = 1;",
                    "Part amount = 1;",
                    "Missing a = 2;")) {
                String text = syntax + "message Order { " + fields + " Part part = 9; } message Part { int32 n = 1; }";
                int before = topic.letters().size();
                Optional<String> reason = rejection(topic, "PROTOBUF", text);
                topic.add(topic.framed("PROTOBUF", text, new byte[] {0}));
                topic.publish();
                assertThat(topic.letters()).as(text).hasSize(before + (reason.isPresent() ? 1 : 0));
            }
            assertThat(topic.letters()).isNotEmpty();
        }
    }
}
