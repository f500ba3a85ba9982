// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How Protobuf messages become rows. */
@Tag("slow")
@Tag("tables")
class ProtobufTablesTest {
    private static final String PROTO3 = "syntax = \"proto3\"; ";
    private static final String CART = PROTO3 + "message Cart { string id = 1; }";
    private static final String LINE_AND_CART =
            PROTO3 + "message Line { string sku = 1; } message Cart { string id = 1; Line line = 2; }";
    private static final ByteString NOTHING = ByteString.EMPTY;

    @TempDir
    Path directory;

    private TestRegistry registry;
    private Warehouse warehouse;
    private PublishedTopic orders = new PublishedTopic("string", "protobuf");

    @BeforeEach
    void open() throws IOException {
        registry = new TestRegistry();
        warehouse = Warehouse.create(directory);
        orders.settings.put("table.schema.registry", registry.url());
    }

    @AfterEach
    void close() {
        warehouse.close();
        registry.close();
    }

    private int schema(String text) {
        return registry.register("orders-value", "PROTOBUF", text);
    }

    /** Encodes pairs of a field number and an integer, a string or bytes. */
    private static ByteString fields(Object... pairs) {
        ByteString all = ByteString.EMPTY;
        for (int i = 0; i < pairs.length; i += 2) {
            UnknownFieldSet.Builder field = UnknownFieldSet.newBuilder();
            Object value = pairs[i + 1];
            if (value instanceof Number number) {
                field.addField(
                        (Integer) pairs[i],
                        UnknownFieldSet.Field.newBuilder()
                                .addVarint(number.longValue())
                                .build());
            } else {
                field.mergeLengthDelimitedField(
                        (Integer) pairs[i],
                        value instanceof String text ? ByteString.copyFromUtf8(text) : (ByteString) value);
            }
            all = all.concat(field.build().toByteString());
        }
        return all;
    }

    private static ByteString bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return ByteString.copyFrom(bytes);
    }

    private static byte[] framed(int id, int index, ByteString message) {
        return ByteBuffer.allocate(7 + message.size())
                .put((byte) 0)
                .putInt(id)
                .put((byte) 2)
                .put((byte) (2 * index))
                .put(message.asReadOnlyByteBuffer())
                .array();
    }

    private void send(int id, ByteString message) {
        send(id, 0, message);
    }

    private void send(int id, int index, ByteString message) {
        orders.topic.add(0, null, framed(id, index, message));
    }

    /** Publishes, and returns the rows without their offsets. */
    private List<String> rows() throws IOException {
        orders.publish(warehouse);
        return orders.rows(warehouse).stream()
                .map(row -> row.substring(row.indexOf(' ') + 1))
                .toList();
    }

    private List<String> onlyRows() throws IOException {
        List<String> rows = rows();
        assertThat(orders.letters(warehouse)).isEmpty();
        assertThat(orders.check(warehouse).findings()).isEmpty();
        return rows;
    }

    private Table tableOfFirstMapping() {
        Table table = orders.table(warehouse);
        table.updateProperties().remove("freshet.type-mapping").commit();
        return table;
    }

    @Test
    void importsThatSerializersOmitHaveExactColumns() throws IOException {
        int id = schema(PROTO3 + """
                import "google/type/date.proto"; import "google/type/timeofday.proto"; import "google/type/money.proto";
                import "google/type/decimal.proto"; import "confluent/type/decimal.proto"; import "confluent/meta.proto";
                import "google/protobuf/timestamp.proto";
                message Invoice {
                  google.type.Date due = 1; google.type.TimeOfDay at = 2; google.type.Money total = 3;
                  confluent.type.Decimal tax = 4 [(confluent.field_meta) = {
                    params: [{key: "precision", value: "6"}, {value: "2", key: "scale"}]}];
                  google.type.Decimal rate = 5; google.protobuf.Timestamp sent = 6;
                }""");
        send(
                id,
                fields(
                        1, fields(1, 2026, 2, 3, 3, 1),
                        2, fields(1, 24),
                        3, fields(1, "EUR", 2, 19, 3, 5),
                        4, fields(1, bytes(0xfb, 0x2e), 3, 2),
                        5, fields(1, "2.5e-3")));
        send(id, fields(1, fields(1, 2026, 2, 3)));
        send(id, fields(5, fields(1, "1e999999999")));
        send(id, fields(6, fields(1, 1, 2, 1001)));

        assertThat(onlyRows())
                .containsExactly(
                        "[due=2026-03-01, at=24:00:00, total=[currency_code=EUR, units=19, nanos=5], tax=-12.34,"
                                + " rate=0.002500000000000000]",
                        "[_exact={due=2026-03-00}]",
                        "[_exact={rate=1E+999999999}]",
                        "[sent=1970-01-01T00:00:01.000001Z, _exact={sent=1970-01-01T00:00:01.000001001Z}]");
        assertThat(orders.type(warehouse, "tax")).isEqualTo("decimal(6, 2)");
        assertThat(orders.type(warehouse, "due")).isEqualTo("date");
    }

    @Test
    void aMissingImportIsReportedUnlessOnlyOptionsUseIt() throws IOException {
        String start = PROTO3 + "import \"acme/common.proto\"; ";
        send(schema(start + "message A { int32 id = 1; map<string, acme.Price> prices = 2; }"), fields(1, 1));
        send(schema(start + "message A { int32 id = 1 [(acme.rules).min = 1]; }"), fields(1, 2));

        assertThat(rows()).containsExactly("[id=2]");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("acme.Price", "acme/common.proto");
    }

    @Test
    void structsAndRecursiveTypesAreJsonText() throws IOException {
        int id = schema(PROTO3 + """
                import "google/protobuf/struct.proto";
                message Node { string name = 1; repeated Node children = 2; google.protobuf.Struct extra = 3; }""");
        ListValue list = ListValue.newBuilder()
                .addValues(Value.newBuilder().setNumberValue(1))
                .addValues(Value.newBuilder().setNumberValue(0.1))
                .addValues(Value.newBuilder().setNullValue(NullValue.NULL_VALUE))
                .addValues(Value.newBuilder().setStructValue(Struct.getDefaultInstance()))
                .build();
        Struct extra = Struct.newBuilder()
                .putFields("a\"", Value.newBuilder().setListValue(list).build())
                .build();
        send(id, fields(1, "root", 2, fields(1, "leaf"), 3, extra.toByteString()));

        assertThat(onlyRows())
                .containsExactly(
                        "[name=root, children=[{\"name\":\"leaf\",\"children\":[]}], extra={\"a\\\"\":[1,0.1,null,{}]}]");
    }

    @Test
    void typesThatAllContainEachOtherStillBecomeRows() throws IOException {
        String fields = IntStream.rangeClosed(1, 12)
                .mapToObj(i -> "T" + i + " t" + i + " = " + i + ";")
                .collect(Collectors.joining());
        String types = IntStream.rangeClosed(1, 12)
                .mapToObj(i -> "message T" + i + " {" + fields + "}")
                .collect(Collectors.joining());
        send(schema(PROTO3 + types), fields(2, fields(3, NOTHING)));

        assertThat(onlyRows()).containsExactly("[t2={\"t3\":{}}]");
    }

    @Test
    void messageTypesShareOnlyColumnsOfTheSameNameAndType() throws IOException {
        int placed = schema(PROTO3 + "package a; message Event { string ref = 1; string customer = 2; int32 n = 3; }");
        int cancelled =
                schema(PROTO3 + "package b; message Event { string n = 1; string reason = 2; string ref = 3; }");
        int renamed = schema(PROTO3 + "package b; message Event { string n = 1; string why = 2; string order = 3; }");
        send(placed, fields(1, "o1", 2, "c-17", 3, 5));
        assertThat(onlyRows()).containsExactly("[ref=o1, customer=c-17, n=5]");
        send(cancelled, fields(1, "x", 2, "late", 3, "o1"));
        rows();
        send(renamed, fields(1, "y", 2, "lost", 3, "o2"));
        send(placed, fields(1, "o3", 2, "c-18"));

        assertThat(onlyRows())
                .containsExactly(
                        "[ref=o1, customer=c-17, n=5]",
                        "[ref=o1, n_1=x, why=late, _type=b.Event]",
                        "[ref=o2, n_1=y, why=lost, _type=b.Event]",
                        "[ref=o3, customer=c-18, n=0, _type=a.Event]");
    }

    @Test
    void aMessageThatIsAddedAboveDoesNotChangeHowRecordsAreDecoded() throws IOException {
        int before = schema(CART);
        int after = schema(LINE_AND_CART);
        send(before, 0, fields(1, "a"));
        send(after, 1, fields(1, "b", 2, fields(1, "pen")));
        send(before, 0, fields(1, "c"));

        assertThat(onlyRows()).containsExactly("[id=a]", "[id=b, line=[sku=pen]]", "[id=c]");
    }

    @Test
    void valuesWithoutAnIdAreNotDecodedAsAMessageThatIsAddedAbove() throws IOException {
        orders.settings.put("table.schema.subject", "orders-value");
        for (String version : List.of(CART, LINE_AND_CART, CART + " message Line { string sku = 1; }")) {
            schema(version);
            orders.topic.add(0, null, fields(1, "a").toByteArray());
            orders.publish(warehouse);
        }

        assertThat(orders.rows(warehouse)).containsExactly("0/0 [id=a]", "0/2 [id=a]");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("declares Cart first");
    }

    @Test
    void aRenamedMessageKeepsItsColumnsAndAnotherNestedMessageDoesNot() throws IOException {
        send(
                schema(PROTO3 + "message Order { Card pay = 1; Who who = 2; }"
                        + "message Card { string pan = 1; } message Who { string name = 1; }"),
                fields(1, fields(1, "4111"), 2, fields(1, "a")));
        rows();
        send(
                schema(PROTO3 + "message Order { Bank pay = 1; Person who = 2; }"
                        + "message Bank { string iban = 1; } message Person { string name = 1; }"),
                fields(1, fields(1, "DE1"), 2, fields(1, "b")));

        assertThat(onlyRows()).containsExactly("[pay=[pan=4111], who=[name=a]]", "[pay=[iban=DE1], who=[name=b]]");
    }

    @Test
    void aFieldThatChangesItsTypeGetsAnotherColumn() throws IOException {
        int first = schema(PROTO3 + "message A { int32 n = 1; string s = 2; int32 e = 3; int32 f = 4; }");
        String changed =
                "message A { int64 n = 1; repeated string s = 2; E %s = 3; bool f = 4; } enum E { X = 0; Y = 1; }";
        ByteString data = fields(1, 7, 2, "s", 3, 1, 4, 1);
        send(first, data);
        rows();
        send(schema(PROTO3 + changed.formatted("e")), data);
        rows();
        send(schema(PROTO3 + changed.formatted("kind")), data);
        send(first, data);

        assertThat(onlyRows())
                .containsExactly(
                        "[n=7, s=s, e=1, f=1]",
                        "[n=7, s_1=[s], kind=Y, f_1=true]",
                        "[n=7, s_1=[s], kind=Y, f_1=true]",
                        "[n=7, s=s, e=1, f=1]");
        assertThat(orders.type(warehouse, "n")).isEqualTo("long");
    }

    @Test
    void theKeysOfAMapAreNeverTakenForFields() throws IOException {
        orders.settings.put("table.column.types", "text:json");
        int id = schema(PROTO3 + "message A { map<string, int32> m = 1; map<string, int32> text = 2; }");
        ByteString entry = fields(1, "shop/cart#12 open", 2, 1);
        send(id, fields(1, entry, 2, entry));

        assertThat(onlyRows()).containsExactly("[m={shop/cart#12 open=1}, text={\"shop/cart#12 open\":1}]");
    }

    @Test
    void messagesWithoutFieldsShowTheirPresenceAndCanGrow() throws IOException {
        String event = PROTO3 + "message Event { oneof what { Paid paid = 1; Gone gone = 2; } repeated Gone all = 3; }"
                + "message Gone {}";
        int first = schema(event + "message Paid {}");
        send(first, fields(1, NOTHING));
        send(first, fields(2, NOTHING, 3, NOTHING, 3, NOTHING));
        rows();
        send(schema(event + "message Paid { int32 cents = 1; }"), fields(1, fields(1, 5)));
        send(first, 1, NOTHING);

        assertThat(onlyRows())
                .containsExactly(
                        "[paid=[_present=true], all=[]]",
                        "[gone=[_present=true], all=[Record(true), Record(true)]]",
                        "[paid=[cents=5], all=[], _type=Event]",
                        "[_type=Gone]");
    }

    @Test
    void proto2GroupsExtensionsAndClosedEnumsAreRead() throws IOException {
        int id = schema("""
                syntax = "proto2"; package p;
                message Old {
                  enum Kind { A = 1; }
                  optional string name = 1 [default = "x"]; optional Kind kind = 2;
                  optional group Part = 3 { optional int32 n = 1; }
                  extensions 10, 12 to max;
                }
                extend Old { optional int32 more = 12; }""");
        send(id, fields(2, 1).concat(bytes(27, 8, 7, 28)).concat(fields(12, 4)));
        send(id, fields(2, 9));
        send(id, fields(1, bytes(0xff)));

        assertThat(rows()).containsExactly("[kind=A, part=[n=7], p_more=4]", "[kind=9, _exact={_unknown_fields=EAk=}]");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("p.Old.name", "not valid UTF-8");
    }

    @Test
    void editionsAndReexportedFilesAreRead() throws IOException {
        registry.register("common", "PROTOBUF", """
                // A comment.
                edition = "2023";
                message E { int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT]; int32 c = 3; reserved d, e; }""");
        int id = schema(PROTO3 + "import public \"common.proto\";");
        registry.refer("orders-value", "common.proto", "common");
        send(id, fields(3, 0));

        assertThat(onlyRows()).containsExactly("[b=0, c=0]");
    }

    @Test
    void fieldsThatTheSchemaLacksAreKept() throws IOException {
        int id = schema(PROTO3 + "message A { repeated B b = 1; } message B { int32 n = 1; }");
        send(id, fields(1, fields(1, 1, 7, "new")));

        assertThat(onlyRows()).containsExactly("[b=[Record(1)], _exact={b[0]._unknown_fields=OgNuZXc=}]");
    }

    @Test
    void recordsAndSchemasPastTheLimitsAreDeadLetters() throws IOException {
        int id = schema(PROTO3 + "message A { repeated int32 n = 1; A next = 2; }");
        send(id, fields(1, ByteString.copyFrom(new byte[1_000_001])));
        ByteString deep = NOTHING;
        for (int i = 0; i < 400; i++) {
            deep = fields(2, deep);
        }
        send(id, deep);
        String doubling = IntStream.range(0, 40)
                .mapToObj(i -> "message T%d { T%d a = 1; T%d b = 2; }".formatted(i, i + 1, i + 1))
                .collect(Collectors.joining());
        send(schema(PROTO3 + doubling + "message T40 {}"), NOTHING);
        String chain = IntStream.range(0, 5000)
                .mapToObj(i -> "message T%d { T%d a = 1; }".formatted(i, i + 1))
                .collect(Collectors.joining());
        send(schema(PROTO3 + chain + "message T5000 {}"), NOTHING);
        send(id, fields(1, 1));

        assertThat(rows()).containsExactly("[n=[1]]");
        assertThat(orders.letters(warehouse))
                .satisfiesExactly(
                        letter -> assertThat(letter).contains("more than 1000000 values"),
                        letter -> assertThat(letter).contains("300 levels"),
                        letter -> assertThat(letter).contains("1000 columns"),
                        letter -> assertThat(letter).contains("60 levels"));
    }

    @Test
    void debeziumEventsHaveLogicalTypesAndSurviveRenumbering() throws IOException {
        orders = new PublishedTopic("protobuf", "protobuf");
        orders.settings.put("table.schema.registry", registry.url());
        orders.settings.put("table.envelope", "debezium");
        orders.settings.put("table.mode", "upsert");
        orders.settings.put("table.key.columns", "id");
        String envelope = PROTO3 + """
                package db.public.orders; import "google/protobuf/wrappers.proto"; import "confluent/meta.proto";
                message Envelope {
                  Value before = 1; Value after = 2; Source source = 3; string op = 4;
                  message Source { string connector = 1; }
                  message VariableScaleDecimal { int32 scale = 1; bytes value = 2; }
                  message Value { int32 id = 1; %s }
                }""";
        String day = "google.protobuf.Int32Value day = %d"
                + " [(confluent.field_meta).params = {key: \"connect.name\", value: \"io.debezium.time.Date\"}];";
        int first = schema(envelope.formatted("VariableScaleDecimal n = 2; string a = 3; string b = 4;"));
        int second = schema(envelope.formatted("string b = 3;" + day.formatted(2)));
        int key = registry.register(
                "orders-key", "PROTOBUF", PROTO3 + "package db.public.orders; message Key { int32 id = 1; }");
        ByteString number = fields(1, 1, 2, bytes(15));
        orders.topic.add(
                0,
                framed(key, 0, fields(1, 1)),
                framed(first, 0, fields(2, fields(1, 1, 2, number, 3, "a1", 4, "b1"), 4, "c")));
        orders.topic.add(
                0,
                framed(key, 0, fields(1, 2)),
                framed(second, 0, fields(2, fields(1, 2, 2, fields(1, 1), 3, "b2"), 4, "c")));
        orders.topic.add(0, framed(key, 0, fields(1, 3)), framed(first, 0, fields(2, fields(1, 3), 4, "c")));
        orders.topic.add(0, framed(key, 0, fields(1, 3)), framed(first, 0, fields(1, fields(1, 3), 4, "d")));

        assertThat(onlyRows())
                .containsExactly(
                        "[_key=[id=1], id=1, n=1.500000000000000000, a=a1, b=b1]",
                        "[_key=[id=2], id=2, b=b2, day=1970-01-02]");
    }

    @Test
    void aTombstoneFindsItsRowByTheFieldsOfItsKey() throws IOException {
        orders = new PublishedTopic("protobuf", "protobuf");
        orders.settings.put("table.schema.registry", registry.url());
        orders.settings.put("table.mode", "upsert");
        orders.settings.put("table.key.columns", "id");
        orders.settings.put("table.column.types", "who:json");
        int id = schema(PROTO3 + "message Id { int32 id = 1; }"
                + "message Order { Who who = 1; int32 id = 2; message Who { string name = 1; } }");
        for (int order = 1; order <= 2; order++) {
            orders.topic.add(0, framed(id, 0, fields(1, order)), framed(id, 1, fields(1, fields(1, "a"), 2, order)));
        }
        orders.topic.add(0, framed(id, 0, fields(1, 1)), null);

        assertThat(onlyRows()).containsExactly("[_key=[id=2], who={\"name\":\"a\"}, id=2, _type=Order]");
    }

    @Test
    void aTableOfTheFirstMappingKeepsItsColumns() throws IOException {
        Table table = tableOfFirstMapping();
        table.updateSchema().addColumn("buyer", Types.StringType.get()).commit();
        int column = table.schema().findField("buyer").fieldId();
        table.updateProperties()
                .set("freshet.other-names", "{\"" + column + "\": [\"#1\", \"customer\"]}")
                .commit();
        int id = schema(PROTO3 + """
                import "google/type/date.proto"; import "acme.proto";
                message Order {
                  string customer = 1; repeated SizesEntry sizes = 2; google.type.Date due = 3; acme.Price price = 4;
                  message SizesEntry { option map_entry = true; string key = 1; int32 value = 2; }
                }
                message Cancelled { string reason = 1; }""");
        send(id, 1, fields(1, "late"));
        send(id, fields(1, "c-17", 2, fields(1, "w", 2, 3), 3, fields(1, 2026)));
        send(id, fields(4, NOTHING));

        assertThat(rows())
                .containsExactly(
                        "[reason=late, _type=Cancelled]",
                        "[buyer=c-17, sizes=[Record(w, 3)], due=[year=2026, month=0, day=0], _type=Order]");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("acme.Price");
    }
}
