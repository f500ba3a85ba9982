// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static io.freshet.tables.engine.AvroTablesTest.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.formats.TypeMapping;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tables whose records have several schemas: versions of one type, or different types. */
class SchemaEvolutionTest {
    @TempDir
    Path directory;

    private SchemaTopic topic(TypeMapping mapping) throws IOException {
        return new SchemaTopic(directory, "string", "avro", mapping);
    }

    private static String ofUnion(String union) {
        return record("Order", "id: " + union, "ids: {'type': 'array', 'items': " + union + "}");
    }

    @ParameterizedTest
    @EnumSource
    void aColumnKeepsItsBranchWhenTheUnionGrows(TypeMapping mapping) throws IOException {
        try (SchemaTopic topic = topic(mapping)) {
            topic.addAvro(ofUnion("['null', 'string']"), "{'id': {'string': 'a'}, 'ids': [{'string': 'a'}]}");
            topic.publish();
            topic.addAvro(
                    ofUnion("['null', 'int', 'string']"),
                    "{'id': {'string': 'b'}, 'ids': [{'string': 'b'}, null]}",
                    "{'id': {'int': 3}, 'ids': []}");
            topic.addAvro(
                    ofUnion("['null', 'int', 'string', 'boolean']"), "{'id': {'boolean': true}, 'ids': [{'int': 4}]}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{id=a, ids=[a]}",
                            "{id=b, ids=[b, null]}",
                            "{id__int=3, ids=[]}",
                            "{_exact={ids[0]={'int':4}}, id__boolean=true, ids=[null]}");
        }
    }

    @Test
    void recordsFromBeforeTheUnionGoToTheirBranch() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(ofUnion("['int', 'string']"), "{'id': {'int': 1}, 'ids': []}");
            topic.addAvro(ofUnion("'string'"), "{'id': 'a', 'ids': ['b']}");
            topic.addAvro(ofUnion("['int', 'string', 'boolean']"), "{'id': {'boolean': true}, 'ids': []}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{id={int=1}, ids=[]}", "{id={string=a}, ids=[{string=b}]}", "{id={boolean=true}, ids=[]}");
        }
    }

    @Test
    void aTypeOfJsonSchemaCanBecomeSeveral() throws IOException {
        try (SchemaTopic topic = new SchemaTopic(directory, "string", "jsonschema", TypeMapping.V2)) {
            topic.addJson("{'properties': {'id': {'type': 'string'}}}", "{'id': 'a'}");
            topic.addJson(
                    "{'properties': {'id': {'type': ['string', 'integer']}}}", "{'id': 'b'}", "{'id': 3, 'x': 1}");

            assertThat(topic.rows()).containsExactly("{id=a}", "{id=b}", "{id__integer=3, x=1}");
        }
    }

    @Test
    void promotionsAreFollowed() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(
                    record("Order", "i: 'int'", "f: 'float'", "s: 'string'", "b: 'bytes'", "d: 'double'"),
                    "{'i': 1, 'f': 0.5, 's': 'a', 'b': 'a', 'd': 0.5}");
            topic.publish();
            topic.addAvro(
                    record("Order", "i: 'long'", "f: 'double'", "s: 'bytes'", "b: 'string'", "d: 'int'"),
                    "{'i': 5000000000, 'f': 0.1, 's': 'b', 'b': 'b', 'd': 2}",
                    "{'i': 3, 'f': 0.1, 's': '\\u00ff', 'b': 'c', 'd': 2}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{b=<a>, d=0.5, f=0.5, i=1, s=a}",
                            "{b=<b>, d=2.0, f=0.1, i=5000000000, s=b}",
                            "{_exact={s=/w==}, b=<c>, d=2.0, f=0.1, i=3}");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anotherRecordTypeNeverRenamesOrTakesAColumn(TypeMapping mapping) throws IOException {
        String placed = record("shop.Placed", "id: 'int'", "customer: 'string'", "sum: 'long'");
        try (SchemaTopic topic = topic(mapping)) {
            topic.addAvro(placed, "{'id': 1, 'customer': 'c', 'sum': 5}");
            topic.publish();
            topic.addAvro(
                    record(
                            "shop.Cancelled",
                            "id: 'long'",
                            "reason: 'string', 'aliases': ['customer']",
                            "sum: 'string'"),
                    "{'id': 1, 'reason': 'late', 'sum': 'all'}");
            topic.publish();
            topic.addAvro(placed, "{'id': 2, 'customer': 'd', 'sum': 6}");
            topic.addAvro(record("shop.Ping"), "{}");
            topic.addAvro(record("shop.Placed", "cause: 'string', 'aliases': ['reason']"), "{'cause': 'sale'}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{customer=c, id=1, sum=5}",
                            "{_type=shop.Cancelled, id=1, reason=late, sum__Cancelled=all}",
                            "{_type=shop.Placed, customer=d, id=2, sum=6}",
                            "{_type=shop.Ping}",
                            "{_type=shop.Placed, cause=sale}");
        }
    }

    @Test
    void aFormerNameLeadsToTheRenamedColumnOnlyForOlderVersions() throws IOException {
        String renamed = record("Order", "buyer: 'string', 'aliases': ['customer']");
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(record("Placed", "customer: 'string'"), "{'customer': 'a'}");
            topic.publish();
            topic.addAvro(renamed.replaceFirst("'fields'", "'aliases': ['Placed'], 'fields'"), "{'buyer': 'b'}");
            topic.publish();
            topic.addAvro(record("Placed", "customer: 'string'"), "{'customer': 'c'}");
            topic.addAvro(record("Order", "buyer: 'string'", "customer: 'string'"), "{'buyer': 'd', 'customer': 'e'}");
            topic.publish();
            topic.addAvro(record("Visit", "customer: 'string'"), "{'customer': 'f'}");

            assertThat(topic.rows())
                    .containsExactly(
                            "{buyer=a}",
                            "{buyer=b}",
                            "{buyer=c}",
                            "{buyer=d, customer__Order=e}",
                            "{_type=Visit, customer__Visit=f}");
        }
    }

    @Test
    void anAliasAlsoAppliesIfTheOlderVersionArrivesLater() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(record("Order", "buyer: 'string', 'aliases': ['customer']"), "{'buyer': 'a'}");
            topic.publish();
            topic.addAvro(record("Order", "customer: 'string'"), "{'customer': 'b'}");
            topic.addAvro(record("Order", "payer: 'string', 'aliases': ['buyer', 'client']"), "{'payer': 'c'}");
            topic.addAvro(record("Order", "client: 'string'"), "{'client': 'd'}");

            assertThat(topic.rows()).containsExactly("{payer=a}", "{payer=b}", "{payer=c}", "{payer=d}");
        }
    }

    @Test
    void aTopLevelUnionHasAColumnForEachRecordType() throws IOException {
        try (SchemaTopic topic = topic(TypeMapping.V2)) {
            topic.addAvro(
                    "[" + record("a.Event", "id: 'int'") + ", " + record("b.Event", "id: 'string'") + "]",
                    "{'a.Event': {'id': 1}}",
                    "{'b.Event': {'id': 'x'}}");

            assertThat(topic.rows()).containsExactly("{a_Event={id=1}}", "{b_Event={id=x}}");
        }
    }
}
