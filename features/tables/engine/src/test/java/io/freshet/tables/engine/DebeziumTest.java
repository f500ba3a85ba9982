// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Debezium's events become the rows of the source table, with no other settings than the format, the envelope and the mode. */
class DebeziumTest {
    private TestRegistry registry;
    private Warehouse warehouse;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        registry = new TestRegistry();
        warehouse = Warehouse.create(directory.resolve("warehouse"));
    }

    @AfterEach
    void stop() {
        warehouse.close();
        registry.close();
    }

    private PublishedTopic topic(String format, String envelope, String mode) {
        PublishedTopic topic = new PublishedTopic("", format);
        topic.settings.putAll(
                Map.of("table.envelope", envelope, "table.mode", mode, "table.schema.registry", registry.url()));
        return topic;
    }

    private PublishedTopic captured(String format, String mode, String... tables) throws IOException {
        PublishedTopic topic = topic(format, "debezium", mode);
        new CapturedEvents(format, registry).addTo(topic.topic, tables);
        return topic;
    }

    private List<String> rows(PublishedTopic topic) throws IOException {
        topic.publish(warehouse);
        assertThat(topic.letters(warehouse)).isEmpty();
        assertThat(topic.check(warehouse).findings()).isEmpty();
        return topic.rows(warehouse);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "avro"})
    void columnsHaveTheTypesAndValuesOfTheDatabase(String format) throws IOException {
        PublishedTopic kinds = captured(format, "upsert", "kinds");

        List<String> rows = rows(kinds);

        assertThat(List.of(
                        "small", "single", "price", "free", "cash", "born", "seen", "seen_tz", "uid", "days.element"))
                .map(column -> kinds.type(warehouse, column))
                .hasToString("[int, float, decimal(10, 2), decimal(38, 18), decimal(38, 2), date, timestamp,"
                        + " timestamptz, uuid, date]");
        assertThat(rows.get(0))
                .contains("single=0.1,", "price=19.99,", "free=1234.123456789012345678,", "born=2024-10-04,")
                .contains("clock=03:04:05.123456,", "seen=2026-01-02T10:00:00.123456,", "prices=[1.25, -3.00]")
                .contains("seen_ms=1969-12-31T23:59:59.999,", "seen_tz=2026-01-02T08:00:00.500Z,")
                .doesNotContain("_exact");
        assertThat(rows.get(2))
                .contains("single=NaN", "clock=24:00:00", "born=9999-12-31", "born=infinity", "seen=infinity")
                .contains("seen_ms=infinity", "wide=0.1234567890123456789012345", "free=1" + "0".repeat(40));
        assertThat(rows.get(3)).contains("born=0001-01-01", "born=-infinity", "seen_tz=-infinity");
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "avro"})
    void unchangedValuesSurviveAnUpdateAndAKeyChange(String format) throws IOException {
        assertThat(rows(captured(format, "upsert", "large")))
                .singleElement()
                .asString()
                .contains("id=3, likes=2", "ints=[1, 2, 3,", "bigs=[1, 2, 3,", "days=[2020-01-02,", "uids=[c4ca4238-")
                .contains("lim=2560", "labels={\"a\":")
                .doesNotContain("unavailable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "avro"})
    void anOldKeyHasTheLogicalTypesOfItsColumns(String format) throws IOException {
        assertThat(rows(captured(format, "upsert", "visits")))
                .singleElement()
                .asString()
                .contains("at=2026-01-03T10:00:00.123456, amount=2.25")
                .containsPattern("note=[0-9a-f]{2560}");
    }

    @Test
    void truncateEmptiesTheTableAndAMessageChangesNothing() throws IOException {
        assertThat(rows(captured("json", "upsert", "complete", "message")))
                .singleElement()
                .asString()
                .contains("id=4.500000000000000000, likes=1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "avro"})
    void anAppendTableKeepsEachEvent(String format) throws IOException {
        PublishedTopic history = captured(format, "append", "complete", "message");

        List<String> rows = rows(history);

        assertThat(rows)
                .map(row -> row.replaceAll("(?s).*_op=(.).*", "$1"))
                .containsExactly("r", "m", "t", "c", "c", "u", "d", "c", "d");
        assertThat(rows.get(1)).contains("prefix=audit", "lsn=23045576", "_source_time=2026-12-26T07:02:24.106844Z");
        assertThat(rows.get(5)).contains("likes=1", "before=[id=2.000000000000000000, likes=0");
    }

    @Test
    void anAppendTableListsUnchangedColumns() throws IOException {
        assertThat(rows(captured("json", "append", "visits")))
                .last()
                .asString()
                .contains("_unchanged=[note]")
                .doesNotContain("unavailable");
    }

    @Test
    void unwrappedRecordsMirrorTheTable() throws IOException {
        PublishedTopic orders = topic("json", "Debezium-Unwrapped", "upsert");
        for (int id = 1; id <= 3; id++) {
            orders.topic.add(0, "{\"id\":" + id + "}", "{\"id\":" + id + ",\"note\":\"long\",\"likes\":0}");
        }
        orders.topic.add(0, "{\"id\":1}", "{\"id\":1,\"note\":\"__debezium_unavailable_value\",\"likes\":1}");
        orders.topic.add(0, "{\"id\":2}", "{\"id\":2,\"__deleted\":\"true\"}");
        orders.topic.add(0, "{\"id\":3}", null);

        assertThat(rows(orders)).singleElement().asString().contains("id=1, note=long, likes=1");
    }

    @Test
    void theJsonOfAnyConnectorHasItsTypes() throws IOException {
        PublishedTopic orders = topic("json", "connect", "append");
        orders.topic.add(0, null, """
                {"schema": {"type": "struct", "fields": [
                  {"field": "born", "type": "int32", "name": "org.apache.kafka.connect.data.Date"}]},
                 "payload": {"born": 20000}}""");

        assertThat(rows(orders)).containsExactly("0/0 [born=2024-10-04]");
    }

    @Test
    void protobufEventsMirrorTheTable() throws IOException {
        int keys = registry.register("orders-key", "PROTOBUF", "syntax = \"proto3\"; message Key { int32 id = 1; }");
        int values = registry.register("orders-value", "PROTOBUF", """
                syntax = "proto3";
                import "confluent/meta.proto";
                message Envelope {
                  Value before = 1;
                  Value after = 2;
                  string op = 4;
                  message Value {
                    string note = 1;
                    int32 id = 2;
                    int32 born = 3 [(confluent.field_meta) = {params: [{key: "connect.name", value: "io.debezium.time.Date"}]}];
                  }
                }""");
        PublishedTopic orders = topic("protobuf", "debezium", "upsert");
        for (int id = 1; id <= 2; id++) {
            orders.topic.add(
                    0, framed(keys, message(id)), framed(values, message(null, message("long", id), null, "c")));
        }
        ByteString updated = message("__debezium_unavailable_value", 1, 20000);
        orders.topic.add(0, framed(keys, message(1)), framed(values, message(null, updated, null, "u")));
        orders.topic.add(0, framed(keys, message(2)), framed(values, message(message(null, 2), null, null, "d")));
        orders.topic.add(0, framed(keys, message(2)), null);

        assertThat(rows(orders)).singleElement().asString().contains("note=long, id=1, born=2024-10-04");
    }

    /** A message with the fields 1, 2 and so on. */
    private static ByteString message(@Nullable Object... values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof Integer number) {
                message.mergeVarintField(i + 1, number);
            } else if (values[i] instanceof String text) {
                message.mergeLengthDelimitedField(i + 1, ByteString.copyFromUtf8(text));
            } else if (values[i] instanceof ByteString nested) {
                message.mergeLengthDelimitedField(i + 1, nested);
            }
        }
        return message.build().toByteString();
    }

    /** The zero selects the first message of the schema. */
    private static byte[] framed(int schemaId, ByteString message) {
        return CapturedEvents.framed(
                schemaId, ByteString.copyFrom(new byte[1]).concat(message).toByteArray());
    }
}
