// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import static io.freshet.tables.api.CatalogOperation.CREATE_NAMESPACE;
import static io.freshet.tables.api.CatalogOperation.CREATE_TABLE;
import static io.freshet.tables.api.CatalogOperation.DROP_TABLE;
import static io.freshet.tables.api.CatalogOperation.LIST_TABLES;
import static io.freshet.tables.api.CatalogOperation.LOAD_TABLE;
import static io.freshet.tables.api.CatalogOperation.REGISTER_TABLE;
import static io.freshet.tables.api.CatalogOperation.RENAME_TABLE;
import static io.freshet.tables.api.CatalogOperation.UPDATE_NAMESPACE;
import static io.freshet.tables.api.CatalogOperation.UPDATE_TABLE;
import static io.freshet.tables.engine.rest.CatalogFixture.SCHEMA;
import static io.freshet.tables.engine.rest.CatalogFixture.commit;
import static io.freshet.tables.engine.rest.CatalogFixture.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.TableService.Reply;
import io.freshet.tables.api.TableService.Request;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog's responses to unusual and malformed requests. */
class RestCatalogTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FUZZ_ROUNDS = Integer.getInteger("freshet.fuzz.rounds", 1_500);
    private static final List<String> ODD_VALUES = List.of(
            "null",
            "true",
            "0",
            "-1",
            "3",
            "2147483647",
            "9223372036854775808",
            "1e99",
            "''",
            "'a'",
            "'..'",
            "'\\u0000'",
            "'\\u001f'",
            "'\\ud800'",
            "'%s'",
            "'decimal(99,99)'",
            "'bucket[0]'",
            "'variant'",
            "[]",
            "[null]",
            "[[]]",
            "['']",
            "{}",
            "{'a': null}");

    private CatalogFixture catalog;

    @BeforeEach
    void open(@TempDir Path directory) {
        catalog = new CatalogFixture(directory);
    }

    @AfterEach
    void close() {
        catalog.close();
    }

    @Test
    void theParentOfANamespaceExists() {
        catalog.warehouse.namespaces().createNamespace(Namespace.of("a", "b"));
        TableName inner = TableName.parse("a.b.t");
        catalog.warehouse.openOrCreate(inner, ColumnFormat.raw, ColumnFormat.raw);
        assertThat(catalog.warehouse.names()).containsExactly(inner);

        TableName outer = TableName.parse("a.t");
        catalog.warehouse.openOrCreate(outer, ColumnFormat.raw, ColumnFormat.raw);
        catalog.warehouse.drop(inner);
        catalog.warehouse.dropNamespace(inner);
        assertThat(catalog.warehouse.names()).containsExactly(outer);
    }

    @Test
    void aPropertyThatIsBothUpdatedAndRemovedIsUnprocessable() {
        assertThat(catalog.send(UPDATE_NAMESPACE, "", "{'updates': {'a': '1'}, 'removals': ['a']}")
                        .status())
                .isEqualTo(422);
    }

    @Test
    void aFailedRegistrationKeepsTheCallersFile() {
        String file = TopicBinding.metadata(catalog.create("mine")).metadataFileLocation();
        catalog.send(DROP_TABLE, "mine", "");
        catalog.entries.throttleNextChange();

        assertThat(catalog.send(REGISTER_TABLE, "", "{'name': 'again', 'metadata-location': '" + file + "'}")
                        .status())
                .isEqualTo(503);
        assertThat(catalog.files.newInputFile(file).exists()).isTrue();
    }

    @Test
    void requestsBeyondTheLimitsAreRejected() {
        catalog.create("mine");
        String update = "{'action': 'set-properties', 'updates': {'a': '%s'}}";
        assertThat(List.of(
                        catalog.send(UPDATE_TABLE, "mine", "{'a': " + "[".repeat(CatalogLimits.MAX_NESTING_DEPTH)),
                        catalog.send(
                                UPDATE_TABLE,
                                "mine",
                                commit((update + ",").repeat(CatalogLimits.MAX_UPDATES) + update)),
                        catalog.send(
                                UPDATE_TABLE,
                                "mine",
                                commit(update.replace("%s", "x".repeat(CatalogLimits.MAX_PROPERTY_CHARACTERS)))),
                        catalog.send(
                                CREATE_NAMESPACE,
                                "",
                                "{'namespace': [" + "'a',".repeat(CatalogLimits.MAX_NAMESPACE_LEVELS) + "'a']}"),
                        catalog.send(
                                CREATE_TABLE, "", "{'name': '" + "x".repeat(256) + "', 'schema': " + SCHEMA + "}")))
                .allSatisfy(reply -> {
                    assertThat(reply.status()).isEqualTo(400);
                    assertThat(reply.json()).contains("maximum");
                });
        assertThat(catalog.send(CREATE_TABLE, "", "{'name': '" + "x".repeat(255) + "', 'schema': " + SCHEMA + "}")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void mutatedRequestsNeverCauseAServerError() throws IOException {
        Random random = new Random(Long.getLong("freshet.fuzz.seed", 1));
        Map<String, String> failures = new TreeMap<>();
        Set<Integer> statuses = new HashSet<>();
        for (int round = 0; round < FUZZ_ROUNDS; round++) {
            String table = "t" + round / 50;
            List<Map.Entry<CatalogOperation, String>> samples = samples(catalog.create(table), "n" + round);
            Map.Entry<CatalogOperation, String> sample = samples.get(random.nextInt(samples.size()));
            String body = mutate(sample.getValue(), random);
            Map<String, String> parameters = new HashMap<>();
            for (String name : List.of("pageToken", "pageSize", "parent", "snapshots")) {
                if (random.nextInt(3) == 0) {
                    parameters.put(name, oddValue(random).asText());
                }
            }
            Request request = new Request(
                    sample.getKey(),
                    random.nextInt(20) == 0 ? oddValue(random).asText() : "topics",
                    random.nextInt(20) == 0 ? oddValue(random).asText() : table,
                    parameters,
                    body,
                    TestPermissions.ALL);
            Reply reply = catalog.send(request);
            statuses.add(reply.status());
            if (reply.status() >= 500) {
                failures.put(reply.json(), request.toString());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(statuses).contains(200, 400, 404, 409);
        catalog.warehouse.names().forEach(catalog.warehouse::open);
    }

    private List<Map.Entry<CatalogOperation, String>> samples(Table table, String name) {
        String spec =
                "{'spec-id': 1, 'fields': [{'name': 'p', 'transform': 'bucket[4]', 'source-id': 1, 'field-id': 1000}]}";
        String order =
                "{'order-id': 1, 'fields': [{'transform': 'identity', 'source-id': 1, 'direction': 'asc', 'null-order': 'nulls-first'}]}";
        String properties =
                "{'a': 'b', 'format-version': '2', 'write.metadata.compression-codec': 'none', 'write.metadata.previous-versions-max': '5'}";
        List<Map.Entry<CatalogOperation, String>> samples = new ArrayList<>(List.of(
                Map.entry(CatalogOperation.LIST_NAMESPACES, "{}"),
                Map.entry(LIST_TABLES, "{}"),
                Map.entry(LOAD_TABLE, "{}"),
                Map.entry(
                        CREATE_NAMESPACE,
                        "{'namespace': ['" + name + "', 'b'], 'properties': {'a': 'b', 'location': '" + catalog.address
                                + "/tables/n'}}"),
                Map.entry(UPDATE_NAMESPACE, "{'updates': {'a': 'b'}, 'removals': ['c']}"),
                Map.entry(
                        CREATE_TABLE,
                        "{'name': '" + name + "', 'schema': " + SCHEMA + ", 'partition-spec': " + spec
                                + ", 'write-order': " + order + ", 'stage-create': false, 'location': '"
                                + catalog.address + "/tables/" + name + "', 'properties': " + properties + "}"),
                Map.entry(
                        REGISTER_TABLE,
                        "{'name': 'r', 'overwrite': false, 'metadata-location': '"
                                + TopicBinding.metadata(table).metadataFileLocation() + "'}"),
                Map.entry(
                        RENAME_TABLE,
                        "{'source': {'namespace': ['topics'], 'name': 't0'}, 'destination': {'namespace': ['topics'], 'name': '"
                                + name + "'}}"),
                Map.entry(
                        UPDATE_TABLE,
                        "{'requirements': [{'type': 'assert-create'}], 'updates': [{'action': 'add-schema', 'schema': "
                                + SCHEMA + "}]}"),
                Map.entry(
                        UPDATE_TABLE,
                        "{'requirements': [{'type': 'assert-ref-snapshot-id', 'ref': 'main', 'snapshot-id': 1},"
                                + " {'type': 'assert-table-uuid', 'uuid': 'a'}], 'updates': []}")));
        Stream.of(
                        "{'action': 'add-schema', 'schema': " + SCHEMA
                                + "}, {'action': 'set-current-schema', 'schema-id': -1}",
                        "{'action': 'add-spec', 'spec': " + spec + "}, {'action': 'set-default-spec', 'spec-id': -1}",
                        "{'action': 'add-sort-order', 'sort-order': " + order
                                + "}, {'action': 'set-default-sort-order', 'sort-order-id': -1}",
                        snapshot("'manifest-list': '" + table.location() + "/list.avro'", "")
                                + ", {'action': 'set-snapshot-ref', 'ref-name': 'main', 'type': 'branch', 'snapshot-id': 7}",
                        "{'action': 'remove-snapshots', 'snapshot-ids': [7]}, {'action': 'remove-schemas', 'schema-ids': [0]}",
                        "{'action': 'set-properties', 'updates': " + properties
                                + "}, {'action': 'remove-properties', 'removals': ['c']}",
                        "{'action': 'upgrade-format-version', 'format-version': 2}, {'action': 'set-location', 'location': '"
                                + table.location() + "'}",
                        "{'action': 'assign-uuid', 'uuid': '" + table.uuid() + "'}")
                .forEach(updates -> samples.add(Map.entry(UPDATE_TABLE, commit(updates))));
        return samples;
    }

    private static JsonNode oddValue(Random random) throws IOException {
        return JSON.readTree(ODD_VALUES.get(random.nextInt(ODD_VALUES.size())).replace('\'', '"'));
    }

    /** Replaces or removes one value, or truncates the text. */
    private static String mutate(String sample, Random random) throws IOException {
        ArrayNode root = JSON.createArrayNode().add(JSON.readTree(sample.replace('\'', '"')));
        List<Consumer<JsonNode>> places = new ArrayList<>();
        collect(root, places);
        places.get(random.nextInt(places.size()))
                .accept(random.nextInt(5) == 0 ? JSON.missingNode() : oddValue(random));
        String body = root.path(0).toString();
        return random.nextInt(20) == 0 ? body.substring(0, random.nextInt(body.length() + 1)) : body;
    }

    private static void collect(JsonNode node, List<Consumer<JsonNode>> places) {
        if (node instanceof ObjectNode object) {
            object.fieldNames()
                    .forEachRemaining(name -> places.add(value -> {
                        if (value.isMissingNode()) {
                            object.remove(name);
                        } else {
                            object.set(name, value);
                        }
                    }));
        } else if (node instanceof ArrayNode array) {
            IntStream.range(0, array.size()).forEach(index -> places.add(value -> array.set(index, value)));
        }
        node.forEach(child -> collect(child, places));
    }
}
