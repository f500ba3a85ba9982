// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.formats.client.SchemaRegistry;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values without a schema ID. JSON in this test uses single quotes, and binary values are hexadecimal. */
class SubjectDecoderTest implements Clock {
    private TestRegistry registry;
    private int subjects;
    private long nanos;

    @BeforeEach
    void open() throws IOException {
        registry = new TestRegistry();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private String subject() {
        return "s" + subjects;
    }

    private SubjectDecoder decoder(ColumnFormat format, String... versions) {
        subjects++;
        SchemaReader reader = SchemaReaders.of(format, false, false);
        for (String version : versions) {
            registry.register(subject(), reader.schemaType(), version.replace('\'', '"'));
        }
        SchemaRegistry client = new SchemaRegistry(RegistryAddress.parse(registry.url()), () -> true);
        return new SubjectDecoder(client, reader, subject(), TypeMapping.V2, this);
    }

    /** @param fields each a name and a type */
    private static String record(String... fields) {
        return Stream.of(fields)
                .map(field -> "{'name': '" + field.replaceFirst(" ", "', 'type': ") + "}")
                .collect(Collectors.joining(", ", "{'type': 'record', 'name': 'R', 'fields': [", "]}"))
                .replace('\'', '"');
    }

    private SubjectDecoder avro(String... versions) {
        return decoder(ColumnFormat.avro, versions);
    }

    private SubjectDecoder protobuf(String... bodies) {
        return decoder(
                ColumnFormat.protobuf,
                Stream.of(bodies)
                        .map(body -> "syntax = 'proto3'; message M { " + body + " }")
                        .toArray(String[]::new));
    }

    private static String decode(Decoder decoder, String hex) {
        return String.valueOf(decoder.decode(HexFormat.of().parseHex(hex)).value());
    }

    private static void assertAmbiguous(Decoder decoder, String hex, String field) {
        assertThatThrownBy(() -> decode(decoder, hex))
                .hasMessageContaining("decode its field " + field + " differently")
                .hasMessageContainingAll("table.schema.subject", "delete that setting");
    }

    @Test
    void theOnlyAvroVersionThatFitsDecodesAValue() {
        Decoder appended = avro(record("a 'int'"), record("a 'int'", "b ['null', 'int']"));
        assertThat(Stream.of("02", "020204", "04", "06", "0200").map(hex -> decode(appended, hex)))
                .containsExactly("{a=1}", "{a=1, b=2}", "{a=2}", "{a=3}", "{a=1, b=null}");
        assertThatThrownBy(() -> decode(appended, "020000")).hasMessageContaining("does not match its schema");

        Decoder prepended = avro(record("a 'int'"), record("b ['null', 'int']", "a 'int'"));
        assertThat(Stream.of("02", "0004").map(hex -> decode(prepended, hex)))
                .containsExactly("{a=1}", "{b=null, a=2}");
    }

    @Test
    void avroChangesThatKeepTheRowAreNotAmbiguous() {
        assertThat(decode(avro(record("a 'int'"), record("a 'long'")), "02")).isEqualTo("{a=1}");
        assertThat(decode(avro(record("a 'bytes'"), record("a 'string'")), "0278"))
                .isEqualTo("{a=x}");
        assertThat(decode(avro(record("a ['null', 'int']"), record("b ['null', 'int']")), "00"))
                .isEqualTo("{b=null}");
        assertThat(decode(avro(record("a ['null', 'int']"), record("a ['null', 'int', 'string']")), "0202"))
                .isEqualTo("{a={int=1}}");
        Decoder renamed =
                avro(record("a 'int'"), record("b 'int', 'aliases': ['a']"), record("c 'int', 'aliases': ['b']"));
        assertThat(decode(renamed, "02")).isEqualTo("{c=1}");
        Decoder aliasDropped = avro(record("a 'int'"), record("b 'int', 'aliases': ['a']"), record("b 'int'"));
        assertThat(decode(aliasDropped, "02")).isEqualTo("{b=1}");
    }

    @Test
    void anAvroBranchCanBeWidenedOrRenamedWithAnAlias() {
        assertThat(decode(avro(record("a ['int', 'string']"), record("a ['long', 'string']")), "0002"))
                .isEqualTo("{a={long=1}}");
        String union = "a [{'type': 'record', 'name': %s, 'fields': [{'name': 'x', 'type': 'int'}]}, 'string']";
        String first = record(union.formatted("'A'"));
        assertThat(decode(avro(first, record(union.formatted("'B', 'aliases': ['A']"))), "0002"))
                .isEqualTo("{a={B={x=1}}}");
        assertAmbiguous(avro(first, record(union.formatted("'B'"))), "0002", "a.B");
    }

    @Test
    void aPlainAvroTypeCanGetALogicalType() {
        String time = " {'type': 'long', 'logicalType': 'timestamp-millis'}";
        assertThat(decode(avro(record("a 'long'"), record("a" + time)), "d00f")).isEqualTo("{a=1970-01-01T00:00:01Z}");
        assertThat(decode(avro(record("a 'int'"), record("a {'type': 'int', 'logicalType': 'date'}")), "02"))
                .isEqualTo("{a=1970-01-02}");
        String decimal = "a {'type': 'bytes', 'logicalType': 'decimal', 'precision': 4, 'scale': 2}";
        assertThat(decode(avro(record("a 'bytes'"), record(decimal)), "0205")).isEqualTo("{a=0.05}");

        assertAmbiguous(avro(record("a 'long'", "b 'long'"), record("b" + time, "a" + time)), "0204", "b");
    }

    @Test
    void avroValuesWithTwoMeaningsAreRejected() {
        String symbols = "a {'type': 'enum', 'name': 'E', 'symbols': [%s]}";
        Decoder enums = avro(record(symbols.formatted("'X', 'Y', 'Z'")), record(symbols.formatted("'X', 'Z', 'Y'")));
        assertThat(decode(enums, "00")).isEqualTo("{a=X}");
        assertAmbiguous(enums, "02", "a");

        String time = "a {'type': 'long', 'logicalType': 'timestamp-%s'}";
        assertAmbiguous(avro(record(time.formatted("millis")), record(time.formatted("micros"))), "02", "a");
        assertAmbiguous(avro(record("a 'int'"), record("b 'int'")), "02", "b");
        String list = "in {'type': 'array', 'items': %s}";
        assertAmbiguous(
                avro(
                        record(list.formatted(record("a 'int'", "b 'int'").replace("\"R\"", "\"In\""))),
                        record(list.formatted(record("b 'int'", "a 'int'").replace("\"R\"", "\"In\"")))),
                "02020400",
                "in.b");
        assertThatThrownBy(() ->
                        decode(avro(record("a 'int'"), record("a 'int'").replace("\"R\"", "\"S\"")), "02"))
                .hasMessageContaining("decode it differently");
    }

    @Test
    void deletedVersionsAndReferencesCount() {
        Decoder deleted = avro(record("a 'int'", "b 'int'"), record("b 'int'", "a 'int'"));
        registry.delete(subject(), 1);
        assertAmbiguous(deleted, "0204", "b");

        registry.register("xy", "AVRO", "{\"type\": \"enum\", \"name\": \"E\", \"symbols\": [\"X\", \"Y\"]}");
        registry.register("yx", "AVRO", "{\"type\": \"enum\", \"name\": \"E\", \"symbols\": [\"Y\", \"X\"]}");
        Decoder referring = avro(record("a 'E'"));
        registry.refer(subject(), "E", "xy");
        registry.register(subject(), "AVRO", record("a 'E'"));
        registry.refer(subject(), "E", "yx");
        assertAmbiguous(referring, "00", "a");
    }

    @Test
    void anUnusableVersionMayHaveWrittenAValueUnlessItHasAnotherFormat() {
        assertThatThrownBy(() -> decode(avro(record("a 'Missing'"), record("a 'int'")), "02"))
                .hasMessageContaining("Version 1 of subject s1 may have written the value");

        Decoder mixed = avro();
        registry.register(subject(), "JSON", "{}");
        registry.register(subject(), "AVRO", record("a 'int'"));
        assertThat(decode(mixed, "02")).isEqualTo("{a=1}");
    }

    @Test
    void valuesAreDecodedAgainIfAConflictingVersionWasRegisteredMeanwhile() {
        SubjectDecoder values = avro(record("a 'int'", "b 'int'"));
        decode(values, "0204");
        registry.register(subject(), "AVRO", record("a 'int'", "b 'int'", "c 'int'"));
        decode(values, "0204");
        assertThat(decode(values, "020406")).isEqualTo("{a=1, b=2, c=3}");
        values.confirm();

        registry.register(subject(), "AVRO", record("b 'int'", "a 'int'"));
        assertThat(decode(values, "0204")).as("without a request").isEqualTo("{a=1, b=2}");
        assertThatThrownBy(values::confirm)
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE));
        assertAmbiguous(values, "0204", "b");
        values.confirm();
    }

    @Test
    void protobufValuesGetTheNewestVersionThatDeclaresTheirFields() {
        Decoder values = protobuf("int32 a = 1; int32 old = 2;", "int64 renamed = 1; int32 added = 3;");
        assertThat(decode(values, "0805")).contains("renamed:number=5");
        assertThat(decode(values, "08051007")).contains("a:number=5", "old:number=7");
        assertThat(decode(values, "08052007")).as("an unregistered field").contains("renamed:number=5");

        Decoder symbols = protobuf("enum E { X = 0; Y = 1; Z = 2; } E e = 1;", "enum E { X = 0; W = 1; } E e = 1;");
        assertThat(decode(symbols, "0801")).contains("=W");
        assertThat(decode(symbols, "0802")).contains("=Z");
    }

    @Test
    void aProtobufFieldCanGetATypeThatHoldsItsFormerValues() {
        assertThat(decode(protobuf("int32 a = 1;", "int64 a = 1;"), "088080808010"))
                .contains("=4294967296");
        assertThat(decode(protobuf("uint32 a = 1;", "uint64 a = 1;"), "088080808008"))
                .contains("=2147483648");
        assertThat(decode(protobuf("sint32 a = 1;", "sint64 a = 1;"), "088180808020"))
                .contains("=-4294967297");
        assertThat(decode(protobuf("bytes a = 1;", "string a = 1;"), "0a0178")).contains("=x");
        assertThat(decode(protobuf("string a = 1;", "repeated string a = 1;"), "0a01780a0179"))
                .contains("=[x, y]");
        assertThat(decode(protobuf("int32 a = 1;", "enum E { X = 0; Y = 1; } E a = 1;"), "0801"))
                .contains("=Y");
        assertThat(decode(protobuf("int32 a = 1; int32 b = 2;", "optional int32 a = 1; sint32 b = 2;"), "0800"))
                .contains("a:number=0");
    }

    @Test
    void protobufValuesWithTwoMeaningsAreRejected() {
        Decoder swapped = protobuf("int32 a = 1; int32 b = 2; int32 c = 3;", "int32 b = 1; int32 a = 2; int32 c = 3;");
        assertAmbiguous(swapped, "08051007", "b");
        assertAmbiguous(swapped, "080510072001", "b");
        assertThat(decode(swapped, "1805")).contains("c:number=5");

        assertAmbiguous(protobuf("int32 a = 1;", "sint32 a = 1;"), "0805", "a");
        assertAmbiguous(protobuf("int64 a = 1;", "int32 a = 1;"), "088080808010", "a");
        assertAmbiguous(
                protobuf("enum E { X = 0; Y = 1; Z = 2; } E e = 1;", "enum E { X = 0; Z = 1; Y = 2; } E e = 1;"),
                "0801",
                "e");
        assertAmbiguous(
                protobuf("message N { int32 a = 1; } N n = 1;", "message N { sint32 a = 1; } N n = 1;"),
                "0a020805",
                "n.a");
    }

    @Test
    void jsonIsAmbiguousOnlyIfAConnectTypeHasChanged() {
        String json = HexFormat.of().formatHex("{\"at\": 1000}".getBytes(StandardCharsets.UTF_8));
        String time = "{'properties': {'at': {'type': 'integer', 'connect.type': 'int64', 'title': '%s'}}}";
        String millis = time.formatted("org.apache.kafka.connect.data.Timestamp");
        Decoder values = decoder(ColumnFormat.jsonschema, "{}");
        assertThat(decode(values, json)).isEqualTo("{at=1000}");

        registry.register(subject(), "JSON", millis.replace('\'', '"'));
        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(decode(values, json)).contains("1970-01-01T00:00:01");

        assertAmbiguous(
                decoder(ColumnFormat.jsonschema, millis, time.formatted("io.debezium.time.MicroTimestamp")),
                json,
                "at");

        Decoder referring = decoder(
                ColumnFormat.jsonschema,
                "{'properties': {'in': {'type': 'integer'}}}",
                "{'properties': {'in': {'$ref': '#/$defs/In'}, 'on': {'type': 'string', 'format': 'date'}},"
                        + " '$defs': {'In': {'type': 'integer'}}}");
        String dated = HexFormat.of().formatHex("{\"on\": \"2026-01-02\"}".getBytes(StandardCharsets.UTF_8));
        assertThat(decode(referring, dated)).isEqualTo("{on=2026-01-02}");
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }
}
