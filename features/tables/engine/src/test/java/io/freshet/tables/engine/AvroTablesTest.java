// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.formats.TypeMapping;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The Avro schemas and values that {@link AvroPropertyTest} does not generate. */
class AvroTablesTest {
    @TempDir
    Path directory;

    private SchemaTopic topic(TypeMapping mapping) throws IOException {
        return new SchemaTopic(directory, "avro", "avro", mapping);
    }

    /** @param fields each a name, a colon and a type, which further attributes of the field can follow */
    static String record(String name, String... fields) {
        List<String> declared = Arrays.stream(fields)
                .map(field -> "{'name': '" + field.replaceFirst(":", "', 'type':") + "}")
                .toList();
        return "{'type': 'record', 'name': '" + name + "', 'fields': " + declared + "}";
    }

    private static String logical(String type, String name) {
        return "{'type': '" + type + "', 'logicalType': '" + name + "'}";
    }

    private static void addBytes(SchemaTopic topic, String schema, byte... data) {
        topic.add(topic.framed("AVRO", schema.replace('\'', '"'), data));
    }

    @ParameterizedTest
    @EnumSource
    void aBranchWithoutFieldsIsKeptAndCanGetFields(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addAvro(
                    record("Event", "what: [" + record("Paid") + ", " + record("Cancelled") + "]"),
                    "{'what': {'Paid': {}}}",
                    "{'what': {'Cancelled': {}}}");
            topic.publish();
            topic.addAvro(
                    record("Event", "what: [" + record("Paid", "sum: 'int'") + ", " + record("Cancelled") + "]"),
                    "{'what': {'Paid': {'sum': 5}}}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{what={Paid={_present=true}}}",
                            "{what={Cancelled={_present=true}}}",
                            mapping == TypeMapping.V1 ? "{what={sum=5}}" : "{what={Paid={sum=5}}}");
        }
    }

    @Test
    void existingTablesKeepTheirColumnTypes() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V1)) {
            topic.addAvro(
                    record(
                            "Order",
                            "time: " + logical("int", "time-millis"),
                            "nanos: " + logical("long", "timestamp-nanos"),
                            "big: " + logical("bytes", "big-decimal"),
                            "day: {'type': 'int', 'connect.name': 'io.debezium.time.Date'}",
                            "note: ['string', " + record("None") + "]"),
                    "{'time': 1500, 'nanos': 7, 'big': 'x', 'day': 3, 'note': {'None': {}}}");

            assertThat(topic.rows())
                    .containsExactly("{_exact={note={'None':{}}}, big=<x>, day=3, nanos=7, time=00:00:01.500}");
            assertThat(List.of(topic.type("time"), topic.type("note"))).containsExactly("time", "string");
        }
    }

    @Test
    void connectTypesAndUncheckedNamesBecomeColumns() throws IOException {
        String variable = record("io.debezium.data.VariableScaleDecimal", "scale: 'int'", "value: 'bytes'");
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(
                    record(
                            "my-db.public.order-lines.Value",
                            "ship-day: {'type': 'int', 'connect.name': 'io.debezium.time.Date'}",
                            "price: {'type': 'bytes', 'logicalType': 'decimal', 'precision': 64, 'scale': 2,"
                                    + " 'connect.name': 'org.apache.kafka.connect.data.Decimal'}",
                            "rates: {'type': 'array', 'items': " + variable + "}"),
                    "{'ship-day': 1, 'price': 'A', 'rates': [{'scale': 1, 'value': 'A'}]}");

            assertThat(topic.rows()).containsExactly("{price=0.65, rates=[6.500000000000000000], ship-day=1970-01-02}");
        }
    }

    @Test
    void invalidLogicalTypesAreIgnoredAndInvalidValuesAreKept() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(
                    record(
                            "Order",
                            "a: " + logical("string", "date"),
                            "b: {'type': 'bytes', 'logicalType': 'decimal', 'precision': 2, 'scale': 3}",
                            "c: {'type': 'fixed', 'name': 'F', 'size': 1, 'logicalType': 'duration'}",
                            "d: " + logical("int", "unknown"),
                            "id: " + logical("string", "uuid"),
                            "time: " + logical("int", "time-millis")),
                    "{'a': 'x', 'b': 'y', 'c': 'z', 'd': 1, 'id': '1-1-1-1-1', 'time': -1}");

            assertThat(topic.rows())
                    .singleElement()
                    .asString()
                    .startsWith("{_exact={id=1-1-1-1-1, time=-1}, a=x, b=<y>");
            assertThat(List.of(topic.type("c"), topic.type("d"))).containsExactly("fixed[1]", "int");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyOfTypeBytesHasNoLength(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            for (String key : List.of("key", "", "\2k")) {
                byte[] framed = topic.framed("AVRO", "\"bytes\"", key.getBytes(StandardCharsets.UTF_8));
                topic.published.topic.add(0, framed, null);
            }

            assertThat(topic.rows())
                    .containsExactly(
                            "{_key=<key>}", "{_key=<>}", mapping == TypeMapping.V1 ? "{_key=<k>}" : "{_key=<\2k>}");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRecursiveTypeIsJsonTextFromWhereItRepeats(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addAvro(
                    record("Tree", "leaf: ['int', 'long', 'double']", "children: {'type': 'array', 'items': 'Tree'}"),
                    "{'leaf': {'int': 1}, 'children': [{'leaf': {'long': 2}, 'children': []}]}");

            assertThat(topic.rows()).containsExactly("{children=[{'leaf':{'long':2},'children':[]}], leaf={int=1}}");
        }
    }

    @Test
    void hostileSchemasAndValuesAreDeadLetters() throws IOException {
        String doubling = record("T0", "a: 'null'");
        for (int i = 1; i < 50; i++) {
            doubling = record("T" + i, "a: " + doubling, "b: 'T" + (i - 1) + "'");
        }
        List<String> chain = new ArrayList<>(List.of(record("C0", "a: 'int'")));
        for (int i = 1; i < 1_000; i++) {
            chain.add(record("C" + i, "a: 'C" + (i - 1) + "'"));
        }
        byte[] billion = {(byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0x80, 8, 0};
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            addBytes(topic, doubling);
            addBytes(topic, chain.toString());
            addBytes(topic, "{'type': 'array', 'items': ".repeat(900) + "'int'" + "}".repeat(900));
            addBytes(topic, "{'type': 'fixed', 'name': 'F', 'size': -1}");
            addBytes(topic, record("Endless", "a: 'Endless'"));
            addBytes(topic, record("Nulls", "a: {'type': 'array', 'items': 'null'}"), billion);
            addBytes(topic, record("Ints", "b: {'type': 'array', 'items': 'int'}"), billion);
            // The unscaled value 1 with the scale 2^30.
            byte[] tiny = {14, 2, 1, (byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0x80, 8};
            addBytes(topic, record("Nulls", "c: " + logical("bytes", "big-decimal")), tiny);

            assertThat(topic.rows()).containsExactly("{_exact={c=1E-1073741824}}");
            assertThat(topic.letters())
                    .satisfiesExactly(
                            letter -> assertThat(letter).contains("expands to more than 20000 types"),
                            letter -> assertThat(letter).contains("expands to more than 20000 types"),
                            letter -> assertThat(letter).contains("500 levels of nesting"),
                            letter -> assertThat(letter).contains("The schema cannot be parsed"),
                            letter -> assertThat(letter).contains("nested more than 300 levels"),
                            letter -> assertThat(letter).contains("more than 2096 values"),
                            letter -> assertThat(letter).contains("does not match its schema"));
        }
    }
}
