// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tests.LongRun;
import io.freshet.tests.RunsAlone;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Spark reads the variant columns that a broker has written, and rewrites their files. Texts have single quotes. */
@Slow.Tables
@LongRun
@RunsAlone
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init")
class TableVariantsST {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private static final Comparator<JsonNode> BY_VALUE = (one, other) -> one.isNumber() && other.isNumber()
            ? one.decimalValue().compareTo(other.decimalValue())
            : one.equals(other) ? 0 : 1;

    /** UTF-8 and UTF-16 order the last two differently. Spark searches objects of 32 fields or more by bisection. */
    private static final List<String> KEYS = Stream.concat(
                    IntStream.range(0, 40).mapToObj(i -> "k" + i), Stream.of("Z", "a b", "é", "日本", "～", "😀"))
            .toList();

    private static final List<String> VALUES = List.of(
            object(KEYS.stream()),
            object(IntStream.range(0, 70_000).mapToObj(Integer::toString)),
            "[0,-1,127,128,-32769,2147483648,9223372036854775807,-9223372036854775808,9223372036854775808]",
            "[" + "9".repeat(38) + ",-" + "9".repeat(38) + ",1" + "0".repeat(60) + ",1e308,4.9e-324,1E-7,-0,-0.0]",
            "[0.1,19.90,12.0,0.1234567890123456789,0.00000000000000000001234567890123456789e2,123456789012345678.12345]",
            "[".repeat(500) + "{'a':1}" + "]".repeat(500),
            "{'':{},'a':[],'b':null,'c':[null,[],{}],'d':{'d':{'':''}}}",
            "['" + "x".repeat(63) + "','" + "é".repeat(32) + "','" + "y".repeat(70_000) + "','\\u0000\\n\\\\😀']",
            IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]")),
            "{}",
            "[]",
            "''",
            "true",
            "7",
            "null");

    private static final String AVRO = """
            {'type': 'record', 'name': 'Order', 'fields': [
              {'name': 'at', 'type': {'type': 'long', 'logicalType': 'timestamp-nanos'}},
              {'name': 'bytes', 'type': 'bytes'},
              {'name': 'day', 'type': {'type': 'int', 'logicalType': 'date'}},
              {'name': 'id', 'type': {'type': 'string', 'logicalType': 'uuid'}},
              {'name': 'local', 'type': {'type': 'long', 'logicalType': 'local-timestamp-millis'}},
              {'name': 'rate', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 12, 'scale': 12}},
              {'name': 'ratio', 'type': 'float'},
              {'name': 'time', 'type': {'type': 'int', 'logicalType': 'time-millis'}}]}""";
    private static final String ID = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private Spark spark;

    private static String object(Stream<String> keys) {
        return keys.map(key -> "'" + key + "':'" + key + "'").collect(Collectors.joining(",", "{", "}"));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void sparkReadsTheValuesOfTheRecords() throws Exception {
        Spark.install();
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 1).start();
                Spark spark = new Spark("http://" + cluster.http(1) + "/iceberg", directory.resolve("spark"))) {
            this.cluster = cluster;
            this.spark = spark;
            checkWholeValues();
            checkFields();
            checkTypesOfAvro();
            checkFilesOfSpark();
        }
    }

    private void checkWholeValues() throws Exception {
        publish("whole", Map.of("table.column.types", "*:variant"), encoded(VALUES.stream()));
        assertValues("whole", "value", VALUES);
        assertThat(select("whole", "count(value)", "")).containsExactly(Integer.toString(VALUES.size() - 1));
        String lookups = KEYS.stream()
                .map(key -> "variant_get(value, '$[\"" + key + "\"]', 'string')")
                .collect(Collectors.joining(", ", "concat_ws('|', ", ")"));
        assertThat(select("whole", lookups, "where _kafka.offset = 0")).containsExactly(String.join("|", KEYS));
    }

    private void checkFields() throws Exception {
        publish(
                "fields",
                Map.of(
                        "table.column.types", "v:variant, s.v:variant, many:list<variant>, named:map<string,variant>",
                        "table.mode", "upsert",
                        "table.partition.by", "bucket(3, _key)"),
                encoded(VALUES.stream()
                        .map("{'v':%1$s,'s':{'v':%1$s},'many':[1,%1$s],'named':{'x':%1$s}}"::formatted)));
        for (String column : List.of("v", "s.v", "many[1]", "named['x']")) {
            assertValues("fields", column, VALUES);
        }
    }

    private void checkTypesOfAvro() throws Exception {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        record.write(
                ByteBuffer.allocate(5).putInt(1, register("typed-value", AVRO)).array());
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(record, null);
        encoder.writeLong(1_001);
        encoder.writeBytes(new byte[] {1, 2, 3});
        encoder.writeInt(1);
        encoder.writeString(ID);
        encoder.writeLong(1_000);
        encoder.writeBytes(BigInteger.TEN.toByteArray());
        encoder.writeFloat(0.5f);
        encoder.writeInt(1_500);
        publish(
                "typed",
                Map.of("table.column.types", "*:variant", "table.value.format", "avro"),
                List.of(record.toByteArray()));

        assertValues("typed", "value", List.of("""
                {'at': '1970-01-01 00:00:00.000001+00:00', 'bytes': 'AQID', 'day': '1970-01-02', 'id': '%s',
                 'local': '1970-01-01 00:00:01', 'rate': 0.00000000001, 'ratio': 0.5, 'time': '00:00:01.5'}""".formatted(ID)));
        assertThat(select("typed", "schema_of_variant(value)", "").getFirst())
                .contains("at: TIMESTAMP,", "bytes: BINARY", "day: DATE", "local: TIMESTAMP_NTZ", "rate: DECIMAL");
    }

    private void checkFilesOfSpark() throws Exception {
        List<String> values =
                List.of("{'a':1,'b':{'c':[1.5]}}", "{'a':70000,'b':{'c':[]}}", "{'a':'x','d':null}", "[2]");
        publish("compacted", Map.of("table.column.types", "*:variant"), encoded(values.stream()));
        assertThat(
                        spark.sql(
                                "call freshet.system.rewrite_data_files(table => 'topics.compacted', options => map('rewrite-all', 'true'))"))
                .singleElement()
                .asString()
                .contains("\"added_data_files_count\":1");

        assertValues("compacted", "value", values);
        run("table", "verify", "--topic", "compacted", "--bootstrap-server", cluster.bootstrap());
        assertThat(run("query", "select value::json as v from topics.compacted"))
                .contains(values.stream().map(TableVariantsST::json).toList());
    }

    private static List<byte[]> encoded(Stream<String> values) {
        return values.map(value -> json(value).getBytes(UTF_8)).toList();
    }

    private int register(String subject, String schema) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + cluster.http(1) + "/registry/subjects/" + subject + "/versions"))
                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(Map.of("schema", json(schema)))))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return JSON.readTree(client.send(request, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .required("id")
                    .asInt();
        }
    }

    /** Returns when each record is a row. */
    private void publish(String topic, Map<String, String> own, List<byte[]> values) throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "table.enable", "true",
                "table.lag.ms", "500",
                "table.value.format", "json",
                "table.format.version", "3",
                "max.message.bytes", "10000000"));
        settings.putAll(own);
        Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap(), "max.request.size", 10_000_000);
        try (Admin admin = Admin.create(client);
                KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
                Warehouse warehouse = Warehouse.of(CatalogAddress.of(cluster.http(1)))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
            for (int i = 0; i < values.size(); i++) {
                producer.send(new ProducerRecord<>(topic, new byte[] {(byte) i}, values.get(i)))
                        .get();
            }
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(warehouse
                                    .open(TableName.ofTopic(topic))
                                    .currentSnapshot()
                                    .summary())
                            .containsEntry("total-records", Integer.toString(values.size())));
        }
    }

    private void assertValues(String topic, String column, List<String> sources) throws IOException {
        List<String> found = select(topic, "coalesce(to_json(" + column + "), 'null')", "order by _kafka.offset");
        assertThat(found).hasSameSizeAs(sources);
        for (int i = 0; i < sources.size(); i++) {
            assertThat(JSON.readTree(found.get(i)).equals(BY_VALUE, JSON.readTree(json(sources.get(i)))))
                    .as("%s of %s at offset %d is %.500s", column, topic, i, found.get(i))
                    .isTrue();
        }
    }

    private List<String> select(String topic, String expression, String rest) throws IOException {
        List<String> texts = new ArrayList<>();
        for (String row :
                spark.sql("select %s as found from freshet.topics.%s %s".formatted(expression, topic, rest))) {
            texts.add(JSON.readTree(row).required("found").asText());
        }
        return texts;
    }

    private String run(String... words) throws Exception {
        Command command = Command.run(
                300,
                Map.of(),
                "freshet",
                Stream.concat(Stream.of(words), Stream.of("--http", cluster.http(1)))
                        .toArray(String[]::new));
        assertThat(command.code()).as("%s", command).isZero();
        return command.output();
    }
}
