// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.formats.TypeMapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JSON Schemas and values that {@link JsonSchemaPropertyTest} does not generate. */
class JsonSchemaTablesTest {
    private static final String DAY = "{'type': 'string', 'format': 'date'}";

    @TempDir
    Path directory;

    private SchemaTopic topic(TypeMapping mapping) throws IOException {
        return new SchemaTopic(directory, "string", "jsonschema", mapping);
    }

    @ParameterizedTest
    @EnumSource
    void anchorsIdsAndRecursionBecomeColumns(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addJson("""
                    {'id': 'urn:shop:order', 'type': 'object',
                     'properties': {'a': {'$ref': '#day'}, 'b': {'$ref': 'urn:shop:order#/definitions/day'}, 'next': {'$ref': '#'}},
                     'definitions': {'day': {'id': '#day', 'type': 'string', 'format': 'date'}}}""", "{'a': '2026-01-02', 'next': {'b': '2026-01-03', 'next': {}}}");

            assertThat(topic.rows()).containsExactly("{a=2026-01-02, next={'b':'2026-01-03','next':{}}}");
            assertThat(List.of(topic.type("a"), topic.type("b"))).containsOnly("date");
        }
    }

    @Test
    void existingTablesKeepInferringWhatTheyInferred() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V1)) {
            topic.addJson(
                    "{'allOf': [{'properties': {'a': " + DAY + "}}, {'properties': {'b': {'type': 'number'}}}]}",
                    "{'a': '2026-01-02', 'b': 5}");
            topic.publish();

            assertThat(List.of(topic.type("a"), topic.type("b"))).containsExactly("string", "long");
        }
    }

    @ParameterizedTest
    @EnumSource
    void timesInEverySpellingAndViolatedFormatsBecomeRows(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addJson(
                    "{'properties': {'at': {'type': 'string', 'format': 'date-time'}, 'day': " + DAY + "}}",
                    "{'at': '2026-01-02t03:04:05.100000000000z'}",
                    "{'at': '2026-01-02T23:59:00+23:59'}",
                    "{'at': '1998-12-31T15:59:60-08:00'}",
                    "{'at': '2026-01-02T03:04:05.0000000001Z'}",
                    "{'at': 'noon', 'day': '2026-02-30'}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{at=2026-01-02T03:04:05.100Z}",
                            "{at=2026-01-02T00:00Z}",
                            "{_exact={at=1998-12-31T15:59:60-08:00}, at=1998-12-31T23:59:59.999999Z}",
                            "{_exact={at=2026-01-02T03:04:05.0000000001Z}, at=2026-01-02T03:04:05Z}",
                            "{_exact={at=noon, day=2026-02-30}}");
        }
    }

    @Test
    void valuesThatATupleOrABranchLeavesOpenAreKept() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addJson("""
                    {'type': 'object',
                     'properties': {'pair': {'type': 'array', 'items': [{'type': 'integer'}]}, 'any': true, 'never': false},
                     'oneOf': [{'properties': {'kind': {'const': 'a'}, 'n': {'type': 'integer'}}},
                               {'properties': {'kind': {'const': 'b'}}}]}""", "{'kind': 'b', 'n': 'one', 'pair': [1, {'x': 2}], 'any': [true]}");

            assertThat(topic.rows())
                    .containsExactly("{_exact={n='one', pair[1]={'x':2}}, any=[true], kind=b, pair=[1, null]}");
        }
    }

    @Test
    void connectTypesBecomeColumns() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addJson(
                    """
                    {'type': 'object', 'properties': {
                      'day': {'oneOf': [{'type': 'null'}, {'type': 'integer', 'title': 'io.debezium.time.Date', 'connect.type': 'int32'}]},
                      'price': {'type': 'number', 'title': 'org.apache.kafka.connect.data.Decimal', 'connect.type': 'bytes',
                                'connect.parameters': {'scale': '2'}},
                      'raw': {'type': 'string', 'connect.type': 'bytes'}}}""",
                    "{'day': 1, 'price': 19.99, 'raw': 'QQ=='}",
                    "{'price': 'B88=', 'raw': 'QQ==', 'undeclared': 1}");

            assertThat(topic.rows())
                    .containsExactly("{day=1970-01-02, price=19.99, raw=<A>}", "{price=19.99, raw=<A>, undeclared=1}");
        }
    }

    /** A schema whose property {@code a} is the first of {@code count} definitions, each of which refers to the next. */
    private static String chain(int count, String definition) {
        IntFunction<String> link =
                i -> "'d" + i + "': " + definition.replace("NEXT", "{'$ref': '#/$defs/d" + (i + 1) + "'}");
        return IntStream.range(0, count)
                .mapToObj(link)
                .collect(Collectors.joining(
                        ", ",
                        "{'properties': {'a': {'$ref': '#/$defs/d0'}}, '$defs': {",
                        ", 'd" + count + "': " + DAY + "}}"));
    }

    @ParameterizedTest
    @EnumSource
    void noSchemaStopsTheTable(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addJson(chain(40, "{'properties': {'l': NEXT, 'r': NEXT}}"), "{}");
            topic.addJson(chain(5_000, "NEXT"), "{}");
            topic.addJson("{'properties': {'a': {'$ref': '" + topic.registry.url() + "/schemas/ids/1'}}}", "{}");
            topic.addJson("{'properties': ", "{}");
            topic.addJson("{'properties': {'b': {'$ref': '#/properties/b'}, 'c': {'$ref': '#%'}, 'd': 5}}", "{'c': 1}");
            topic.addJson("true", "{'c': 2}");

            assertThat(topic.rows()).containsExactly("{c=1}", "{c=2}");
            assertThat(topic.letters())
                    .satisfiesExactly(
                            letter -> assertThat(letter).contains("expands to more than 20000 types"),
                            letter -> assertThat(letter).contains("200 levels"),
                            letter -> assertThat(letter).contains("which is not in the schema registry"),
                            letter -> assertThat(letter).contains("The schema is not valid JSON"));
        }
    }

    @Test
    void aSchemaThatIsUsedExponentiallyOftenIsResolvedOnce() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addJson(chain(40, "{'allOf': [NEXT, NEXT], 'anyOf': [NEXT, NEXT]}"), "{'a': '2026-01-02'}");

            assertThat(topic.rows()).containsExactly("{a=2026-01-02}");
            assertThat(topic.type("a")).isEqualTo("date");
        }
    }
}
