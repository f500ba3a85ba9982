// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import static io.freshet.tables.api.CatalogOperation.CREATE_TABLE;
import static io.freshet.tables.api.CatalogOperation.DROP_TABLE;
import static io.freshet.tables.api.CatalogOperation.LIST_TABLES;
import static io.freshet.tables.api.CatalogOperation.LOAD_TABLE;
import static io.freshet.tables.api.CatalogOperation.UPDATE_TABLE;
import static io.freshet.tables.engine.rest.CatalogFixture.SCHEMA;
import static io.freshet.tables.engine.rest.CatalogFixture.commit;
import static io.freshet.tables.engine.rest.CatalogFixture.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.CatalogPermissions;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table belongs to one topic ID, whichever topics refer to its name. */
class TopicBindingTest {
    private static final TableName PAYMENTS = TableName.parse("topics.payments");
    private static final TopicTable BOBS = new TopicTable("payments", "id-1", Map.of());
    private static final TopicTable ALICES = new TopicTable("alices", "id-2", Map.of("table.name", "payments"));
    private static final TestPermissions ALICE = new TestPermissions(List.of(ALICES, BOBS), "alices"::equals, false);
    private static final TestPermissions BOB = new TestPermissions(List.of(ALICES, BOBS), "payments"::equals, false);

    private CatalogFixture catalog;

    @BeforeEach
    void open(@TempDir Path directory) {
        catalog = new CatalogFixture(directory);
    }

    @AfterEach
    void close() {
        catalog.close();
    }

    private Table publish(TopicTable topic, TableName name) {
        return catalog.warehouse.forTopic(topic).openOrCreate(name, ColumnFormat.string, ColumnFormat.string);
    }

    private void assertNoAccess(TestPermissions caller, TopicTable topic, TableName name) {
        String table = name.parts().get(1);
        for (CatalogOperation operation : List.of(LOAD_TABLE, UPDATE_TABLE, DROP_TABLE)) {
            assertThat(catalog.send(caller, operation, table, commit("")).status())
                    .isEqualTo(403);
        }
        assertThat(catalog.send(caller, LIST_TABLES, "", "").json()).doesNotContain('"' + table + '"');
        assertThat(catalog.warehouse.findOwned(name, topic)).isEmpty();
        assertThatThrownBy(() -> publish(topic, name)).hasMessageContaining("set table.name to an unused name");
        assertThatThrownBy(() -> Tables.maintain(
                        catalog.warehouse.forTopic(topic), name, new TableMaintenance.Limits(1, Duration.ZERO)))
                .hasMessageContaining("set table.name to an unused name");
    }

    @Test
    void anotherTopicGetsNeitherTheTableNorItsDeadLetters() {
        publish(BOBS, PAYMENTS);
        TopicTable lookalike = new TopicTable("payments__dlq", "id-3", Map.of());
        assertThatThrownBy(() -> publish(lookalike, PAYMENTS.deadLetters())).hasMessageContaining("reserved");
        assertThat(catalog.send(ALICE, CREATE_TABLE, "", "{'name': 'payments__dlq', 'schema': " + SCHEMA + "}")
                        .status())
                .isEqualTo(403);
        Tables.letters(catalog.warehouse.forTopic(BOBS), PAYMENTS).openOrCreate();

        assertNoAccess(ALICE, ALICES, PAYMENTS);
        assertNoAccess(ALICE, ALICES, PAYMENTS.deadLetters());
        assertNoAccess(
                new TestPermissions(List.of(lookalike, BOBS), "payments__dlq"::equals, false),
                lookalike,
                PAYMENTS.deadLetters());
        assertThat(catalog.send(BOB, LOAD_TABLE, "payments", "").status()).isEqualTo(200);
        assertThat(catalog.send(BOB, LIST_TABLES, "", "").json()).contains("\"payments\"", "\"payments__dlq\"");
    }

    @Test
    void aTopicDoesNotGetTheTableOfAnotherEngine() {
        catalog.send(CREATE_TABLE, "", "{'name': 'payments', 'schema': " + SCHEMA + "}");
        assertNoAccess(BOB, BOBS, PAYMENTS);
    }

    @Test
    void aRecreatedTopicGetsTheTableOfItsPredecessorOnlyIfItIsEmpty() {
        publish(new TopicTable("payments", "id-0", Map.of()), PAYMENTS);
        assertThat(catalog.send(BOB, LOAD_TABLE, "payments", "").status()).isEqualTo(200);
        Table table = publish(BOBS, PAYMENTS);
        assertThat(table.properties()).containsEntry(TopicBinding.TOPIC_ID, "id-1");

        table.newAppend().commit();
        TopicTable again = new TopicTable("payments", "id-4", Map.of());
        assertNoAccess(new TestPermissions(List.of(again), "payments"::equals, false), again, PAYMENTS);
    }

    /** Like a wildcard ALLOW with a DENY for one topic. */
    private static TestPermissions allBut(String denied, TopicTable... topics) {
        return new TestPermissions(List.of(topics), topic -> !topic.equals(denied), false);
    }

    private static String rename(String from, String to) {
        return "{'source': {'namespace': ['topics'], 'name': '" + from + "'},"
                + " 'destination': {'namespace': ['topics'], 'name': '" + to + "'}}";
    }

    private void assertDenied(TestPermissions caller, String table) {
        for (CatalogOperation operation :
                List.of(LOAD_TABLE, CatalogOperation.TABLE_EXISTS, UPDATE_TABLE, DROP_TABLE)) {
            assertThat(catalog.send(caller, operation, table, commit("")).status())
                    .as("%s %s with %s", operation, table, caller.topics())
                    .isEqualTo(403);
        }
        assertThat(catalog.send(caller, CatalogOperation.RENAME_TABLE, "", rename(table, "mine"))
                        .status())
                .isEqualTo(403);
        TestPermissions operator = new TestPermissions(caller.topics(), caller.allowed(), true);
        assertThat(catalog.send(operator, CatalogOperation.SIGN_REQUEST, table, "{}")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void tablesKeepTheAclsOfATopicThatNoLongerRefersToThem() {
        publish(BOBS, PAYMENTS).newAppend().commit();
        Tables.letters(catalog.warehouse.forTopic(BOBS), PAYMENTS).openOrCreate();

        for (TestPermissions caller : List.of(
                allBut("payments"), // disabled, deleted, or lost in a restore
                allBut("payments", new TopicTable("payments", "id-1", Map.of("table.name", "other"))),
                allBut("payments", new TopicTable("payments", "id-1", Map.of("table.namespace", "other"))),
                allBut("payments", new TopicTable("payments", "id-9", Map.of())),
                allBut("undeleted", new TopicTable("undeleted", "id-1", Map.of())))) {
            assertDenied(caller, "payments");
            assertDenied(caller, "payments__dlq");
            assertThat(catalog.send(caller, LIST_TABLES, "", "").json()).doesNotContain("payments");
        }
        assertDenied(allBut("payments", ALICES), "payments");
        assertDenied(allBut("topics.payments"), "payments");

        assertThat(catalog.send(allBut("other"), LIST_TABLES, "", "").json())
                .contains("\"payments\"", "\"payments__dlq\"");
        assertThat(catalog.send(allBut("other"), DROP_TABLE, "payments", "").status())
                .isEqualTo(204);
    }

    @Test
    void aTableKeepsTheAclsOfItsTopicUnderAnotherNameUntilAnOperatorUnbindsIt() {
        String file = TopicBinding.metadata(publish(BOBS, PAYMENTS)).metadataFileLocation();
        TestPermissions denied = allBut("payments", BOBS);

        catalog.send(CatalogOperation.RENAME_TABLE, "", rename("payments", "renamed"));
        assertDenied(denied, "renamed");
        assertThat(catalog.send(denied, LOAD_TABLE, "renamed", "").json()).doesNotContain("payments");

        catalog.send(DROP_TABLE, "renamed", "");
        catalog.send(CatalogOperation.REGISTER_TABLE, "", "{'name': 'again', 'metadata-location': '" + file + "'}");
        assertDenied(denied, "again");

        String unbind = commit("{'action': 'remove-properties', 'removals': ['freshet.topic-id']}");
        assertThat(catalog.send(allBut("other"), UPDATE_TABLE, "again", unbind).status())
                .isEqualTo(403);
        String rebind = commit("{'action': 'set-properties', 'updates': {'freshet.topic': 'public'}}");
        assertThat(catalog.send(allBut("other"), UPDATE_TABLE, "again", rebind).status())
                .isEqualTo(403);
        catalog.send(UPDATE_TABLE, "again", unbind);
        assertThat(catalog.send(denied, LOAD_TABLE, "again", "").status()).isEqualTo(200);
    }

    @Test
    void anOperatorReleasesATableWithSnapshotsFromATopicThatStillExists() {
        publish(BOBS, PAYMENTS)
                .newAppend()
                .set(TopicBinding.TOPIC, "payments")
                .set(TopicBinding.TOPIC_ID, "id-1")
                .commit();
        TestPermissions denied = allBut("payments", new TopicTable("payments", "id-1", Map.of("table.name", "other")));
        assertDenied(denied, "payments");

        String updates = "{'freshet.topic': 'topics.payments', 'freshet.topic-id': 'topics.payments'}";
        catalog.send(UPDATE_TABLE, "payments", commit("{'action': 'set-properties', 'updates': " + updates + "}"));
        assertThat(catalog.send(denied, LOAD_TABLE, "payments", "").status()).isEqualTo(200);
    }

    private int createAt(TestPermissions caller, String location) {
        String body = "{'name': 'mine', 'location': '" + location + "', 'schema': " + SCHEMA + "}";
        return catalog.send(caller, CREATE_TABLE, "", body).status();
    }

    @Test
    void onlyAnOperatorPlacesATableOverTheFilesOfATopicsDroppedTable() {
        String location = publish(BOBS, PAYMENTS).location();
        catalog.send(DROP_TABLE, "payments", "");
        TestPermissions denied = allBut("payments");

        for (String overlapping : List.of(location, location + "/data", location.replaceFirst("/[^/]*$", ""))) {
            assertThat(createAt(denied, overlapping)).as(overlapping).isEqualTo(403);
        }
        for (int i = 0; i < 2; i++) { // the files of other dropped tables are not protected
            assertThat(createAt(denied, location + "-own")).isEqualTo(200);
            catalog.send(DROP_TABLE, "mine", "");
        }
        assertThat(createAt(TestPermissions.ALL, location)).isEqualTo(200);
    }

    @Test
    void disconnectedTablesOfEarlierReleasesKeepTheAclsOfTheirTopic() {
        catalog.create("payments")
                .newAppend()
                .set(TopicBinding.TOPIC, "payments")
                .set(TopicBinding.TOPIC_ID, "id-1")
                .commit();
        catalog.create("payments__dlq");

        assertDenied(allBut("payments"), "payments");
        assertDenied(allBut("payments"), "payments__dlq");
    }

    @Test
    void onlyAnOperatorSeesAndDropsATableWhoseTopicCannotBeDetermined() throws IOException {
        String file = TopicBinding.metadata(publish(BOBS, PAYMENTS)).metadataFileLocation();
        Files.delete(catalog.oldFile(file));

        assertThat(catalog.send(allBut("payments"), LIST_TABLES, "", "").json()).contains("\"identifiers\":[]");
        assertThat(catalog.send(allBut("payments"), DROP_TABLE, "payments", "").status())
                .isNotEqualTo(204);
        assertThat(catalog.send(LIST_TABLES, "", "").json()).contains("payments");
        assertThat(catalog.send(DROP_TABLE, "payments", "").status()).isEqualTo(204);
    }

    @Test
    void theBindingFollowsARenamedTable() {
        publish(BOBS, TableName.parse("topics.before"));
        catalog.warehouse
                .catalog()
                .renameTable(TableIdentifier.of("topics", "before"), TableIdentifier.of("topics", "payments"));
        assertNoAccess(ALICE, ALICES, PAYMENTS);
    }

    @Test
    void renamingDoesNotGiveAccessToATableThatTheCallerCannotRead() {
        publish(BOBS, PAYMENTS);
        String rename = rename("payments", "mine");
        assertThat(catalog.send(new WithoutRead(List.of(BOBS)), CatalogOperation.RENAME_TABLE, "", rename)
                        .status())
                .isEqualTo(403);
        assertThat(catalog.send(CatalogOperation.RENAME_TABLE, "", rename).status())
                .isEqualTo(204);
    }

    private record WithoutRead(List<TopicTable> topics) implements CatalogPermissions {
        @Override
        public void requireFileAccess(String topic) {
            require(Action.READ, topic);
        }

        @Override
        public boolean allows(Action action, String topic) {
            return action != Action.READ;
        }

        @Override
        public void require(Action action, String topic) {
            new TestPermissions(topics, name -> allows(action, name), false).require(action, topic);
        }

        @Override
        public boolean isOperator() {
            return false;
        }

        @Override
        public void requireOperator() {
            throw new AssertionError("A rename needs no operator");
        }
    }

    @Test
    void tablesOfEarlierReleasesAreBoundByTheirSnapshotsOrByTheirFirstPublisher() {
        catalog.create("payments")
                .newAppend()
                .set(TopicBinding.TOPIC, "payments")
                .set(TopicBinding.TOPIC_ID, "id-1")
                .commit();
        assertNoAccess(ALICE, ALICES, PAYMENTS);
        assertThat(catalog.send(BOB, LOAD_TABLE, "payments", "").status()).isEqualTo(200);

        catalog.warehouse.drop(PAYMENTS);
        catalog.create("payments");
        assertThat(catalog.send(ALICE, LOAD_TABLE, "payments", "").status()).isEqualTo(403);
        assertThat(publish(BOBS, PAYMENTS).properties()).containsEntry(TopicBinding.TOPIC_ID, "id-1");
        assertNoAccess(ALICE, ALICES, PAYMENTS);
    }

    @Test
    void onlyAnOperatorChangesABinding() {
        String list = "'manifest-list': '" + publish(BOBS, PAYMENTS).location() + "/list.avro'";
        String rebind = "{'action': 'set-properties', 'updates': {'freshet.topic-id': 'id-2'}}";
        for (String update : List.of(
                rebind,
                "{'action': 'remove-properties', 'removals': ['freshet.topic-id']}",
                snapshot(list, ", 'freshet.topic-id': 'id-2'"))) {
            assertThat(catalog.send(BOB, UPDATE_TABLE, "payments", commit(update))
                            .status())
                    .as(update)
                    .isEqualTo(403);
        }
        TestPermissions creator = new TestPermissions(List.of(), topic -> true, false);
        assertThat(catalog.send(
                                creator,
                                CREATE_TABLE,
                                "",
                                "{'name': 'a', 'properties': {'freshet.topic-id': 'id-1'}, 'schema': " + SCHEMA + "}")
                        .status())
                .isEqualTo(403);
        String own = snapshot(list, ", 'freshet.topic': 'payments', 'freshet.topic-id': 'id-1'");
        assertThat(catalog.send(BOB, UPDATE_TABLE, "payments", commit(own)).status())
                .isEqualTo(200);
        assertThat(catalog.send(UPDATE_TABLE, "payments", commit(rebind)).status())
                .isEqualTo(200);
    }

    @Test
    void aSeparatorInANameDoesNotReachANestedTable() {
        TableName nested = TableName.parse("topics.eu.payments");
        publish(BOBS, nested);
        assertThat(catalog.send(DROP_TABLE, "eu\u001fpayments", "").status()).isEqualTo(400);
        assertThat(catalog.warehouse.find(nested)).isPresent();
    }
}
