// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tests.LongRun;
import io.freshet.tests.RunsAlone;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** PyIceberg and Spark delete rows, rename columns, compact and expire snapshots while a broker writes the tables. No repair restores the rows. */
@Slow.Tables
@LongRun
@RunsAlone
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init")
class TableErasureST {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String APPEND = "events";
    private static final String UPSERT = "accounts";
    private static final List<String> TOPICS = List.of(APPEND, UPSERT);
    private static final int USERS = 20;

    /** The traffic omits the users below this one, so that they can be erased. */
    private static final int FIRST_ACTIVE = 8;

    /** The user of each record. A record's value is its index. */
    private final List<Integer> sent = new CopyOnWriteArrayList<>();

    private final Set<Integer> erased = new HashSet<>();
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private Warehouse warehouse;
    private Spark spark;
    private KafkaProducer<String, String> producer;
    private Future<?> traffic;

    @Test
    void tablesContinueWithoutTheErasedRowsAndFiles() throws Exception {
        PythonEngines.install();
        Spark.install();
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 1).start();
                Warehouse warehouse = Warehouse.of(CatalogAddress.of(cluster.http(1)));
                Spark spark = new Spark(catalogUri(cluster), directory.resolve("spark"));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            this.cluster = cluster;
            this.warehouse = warehouse;
            this.spark = spark;
            this.producer = producer;
            createTables();
            eraseUnderTraffic();
            eraseWhileIdle();
            verify();
            repair();
            renameUnderTraffic();
            verify();
        } finally {
            pacer.shutdownNow();
        }
    }

    private void createTables() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            for (String topic : TOPICS) {
                Map<String, String> settings = new HashMap<>(Map.of(
                        "table.enable",
                        "true",
                        "table.lag.ms",
                        "4000",
                        "table.key.format",
                        "string",
                        "table.value.format",
                        "json"));
                if (topic.equals(UPSERT)) {
                    settings.putAll(Map.of("table.mode", "upsert", "table.key.columns", "id"));
                }
                admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(settings)))
                        .all()
                        .get();
            }
        }
        // The upsert table then has position deletes.
        IntStream.range(0, USERS).forEach(this::send);
        awaitPublished();
        IntStream.range(FIRST_ACTIVE, USERS).forEach(this::send);
        awaitPublished();
    }

    private void eraseUnderTraffic() throws Exception {
        startTraffic(this::activeUser);
        eraseWithPyIceberg(0, 1);
        stopTraffic();
        // Spark's rewrites conflict with new position deletes, so they run under inserts.
        startTraffic(() -> USERS + sent.size());
        eraseWithSpark(2, 3);
        stopTraffic();
        assertRows("erasure under traffic");
    }

    /** No commit of the broker comes between the steps, so none of its snapshots remains. */
    private void eraseWhileIdle() throws Exception {
        eraseWithPyIceberg(4, 5);
        send(FIRST_ACTIVE);
        awaitPublished();
        eraseWithSpark(6, 7);
        send(FIRST_ACTIVE);
        assertRows("erasure while idle");
    }

    private void renameUnderTraffic() throws Exception {
        startTraffic(this::activeUser);
        for (String topic : TOPICS) {
            PythonEngines.change(catalogUri(cluster), topic, "rename:n:amount");
            sql("alter table freshet.topics." + topic + " rename column id to user_id");
        }
        // A renamed key column pauses an upsert table.
        awaitLong("the pause")
                .until(
                        () -> table("info", UPSERT, "--http", cluster.http(1)).output(),
                        info -> info.contains("was renamed to user_id"));
        sql("alter table freshet.topics." + UPSERT + " rename column user_id to id");
        Command resume = table("resume", UPSERT, "--bootstrap-server", cluster.bootstrap());
        assertThat(resume.code()).as("%s", resume).isZero();

        stopTraffic();
        IntStream.range(FIRST_ACTIVE, USERS).forEach(this::send);
        assertRows("renames");
    }

    private void eraseWithPyIceberg(int first, int second) throws Exception {
        erased.addAll(List.of(first, second));
        for (String topic : TOPICS) {
            PythonEngines.change(catalogUri(cluster), topic, "delete:id = " + first, "delete:id = " + second, "expire");
            assertNoReferencedFileHasErasedRows(topic);
        }
    }

    private void eraseWithSpark(int first, int second) throws IOException {
        erased.addAll(List.of(first, second));
        for (String topic : TOPICS) {
            sql("delete from freshet.topics.%s where id in (%d, %d)".formatted(topic, first, second));
            assertThat(
                            sql("call freshet.system.rewrite_data_files(table => 'topics.%s', options => map('rewrite-all', 'true'))"
                                            .formatted(topic))
                                    .get(0))
                    .doesNotContain("\"rewritten_data_files_count\":0");
            sql(
                    "call freshet.system.expire_snapshots(table => 'topics.%s', older_than => timestamp '2200-01-01', retain_last => 1)"
                            .formatted(topic));
            assertNoReferencedFileHasErasedRows(topic);
        }
    }

    /** Reads the files of all snapshots as plain Parquet, so that rows with a position delete count too. */
    private void assertNoReferencedFileHasErasedRows(String topic) throws IOException {
        Table table = open(topic);
        Set<Integer> stored = new HashSet<>();
        for (Snapshot snapshot : table.snapshots()) {
            try (CloseableIterable<FileScanTask> tasks =
                    table.newScan().useSnapshot(snapshot.snapshotId()).planFiles()) {
                for (FileScanTask task : tasks) {
                    try (CloseableIterable<Record> rows = FileRows.open(table, task.file(), table.schema())) {
                        rows.forEach(row -> stored.add(((Number) row.getField("id")).intValue()));
                    }
                }
            }
        }
        assertThat(stored).as("users in the files of %s", topic).isNotEmpty().doesNotContainAnyElementsOf(erased);
        assertThat(table.refs()).containsOnlyKeys("main");
    }

    private void assertRows(String phase) throws Exception {
        awaitPublished();
        for (String topic : TOPICS) {
            List<String> expected = IntStream.range(0, sent.size())
                    .filter(n -> !erased.contains(sent.get(n)))
                    .filter(n -> topic.equals(APPEND) || sent.lastIndexOf(sent.get(n)) == n)
                    .mapToObj(n -> sent.get(n) + "=" + n)
                    .toList();
            long snapshotId = open(topic).currentSnapshot().snapshotId();
            assertThat(pairs(sql("select * from freshet.topics." + topic)))
                    .as("%s in Spark after %s", topic, phase)
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(pairs(PythonEngines.read("pyiceberg", catalogUri(cluster), topic, snapshotId)))
                    .as("%s in PyIceberg after %s", topic, phase)
                    .containsExactlyInAnyOrderElementsOf(expected);
            System.out.println("After " + phase + ", both engines read the " + expected.size() + " rows of " + topic);
        }
    }

    /** A field whose column was renamed can get a new column with its own name. */
    private static List<String> pairs(List<String> rows) throws IOException {
        List<String> pairs = new ArrayList<>();
        for (String text : rows) {
            JsonNode row = JSON.readTree(text);
            pairs.add(row.get(row.hasNonNull("id") ? "id" : "user_id") + "="
                    + row.get(row.hasNonNull("n") ? "n" : "amount"));
        }
        return pairs;
    }

    private void repair() throws Exception {
        for (String topic : TOPICS) {
            succeed("backfill", topic);
            succeed("rewrite", topic);
            succeed("seek", topic, "--to", "earliest");
        }
        assertRows("repairs");
        verify();
    }

    private void verify() throws Exception {
        for (String topic : TOPICS) {
            assertThat(succeed("verify", topic).output()).contains("Sound:");
        }
    }

    private Command succeed(String command, String topic, String... options) throws Exception {
        Command done = table(
                command,
                topic,
                Stream.concat(
                                Stream.of(options),
                                Stream.of("--http", cluster.http(1), "--bootstrap-server", cluster.bootstrap()))
                        .toArray(String[]::new));
        assertThat(done.code()).as("%s", done).isZero();
        return done;
    }

    private static Command table(String command, String topic, String... options) throws Exception {
        return Command.run(
                300,
                Map.of(),
                "freshet",
                Stream.concat(Stream.of("table", command, "--topic", topic), Stream.of(options))
                        .toArray(String[]::new));
    }

    private int activeUser() {
        return FIRST_ACTIVE + sent.size() % (USERS - FIRST_ACTIVE);
    }

    private void startTraffic(IntSupplier users) {
        traffic = pacer.scheduleWithFixedDelay(() -> send(users.getAsInt()), 0, 300, TimeUnit.MILLISECONDS);
    }

    private void stopTraffic() throws Exception {
        assertThat(pacer.submit(() -> traffic.cancel(false)).get())
                .as("the traffic was still running")
                .isTrue();
    }

    private void send(int user) {
        String value = "{\"id\": " + user + ", \"n\": " + sent.size() + "}";
        for (String topic : TOPICS) {
            assertThat(producer.send(new ProducerRecord<>(topic, "user-" + user, value)))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
        sent.add(user);
    }

    private void awaitPublished() {
        for (String topic : TOPICS) {
            awaitLong("all records of " + topic)
                    .until(() -> new CommitStream(open(topic))
                                    .peek().orElseThrow().partitions().values().stream()
                                            .mapToLong(PartitionProgress::next)
                                            .sum()
                            == sent.size());
        }
    }

    /** Retries a statement that conflicts with the broker's commits. */
    private List<String> sql(String statement) {
        return awaitLong(statement).until(() -> spark.sql(statement), rows -> true);
    }

    private static ConditionFactory awaitLong(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(300))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(Exception.class);
    }

    private Table open(String topic) {
        return warehouse.open(TableName.ofTopic(topic));
    }

    private static String catalogUri(Cluster cluster) {
        return "http://" + cluster.http(1) + "/iceberg";
    }
}
