// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tests.LongRun;
import io.freshet.tests.RunsAlone;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.SnapshotUtil;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Other projects' engines read the same rows as a consumer, from tables that three brokers write while writers and committers are killed,
 * schemas change, key indexes are deleted, and Spark compacts the tables and rolls them back.
 */
@Slow.Tables
@LongRun
@RunsAlone
@Timeout(value = 3, unit = TimeUnit.HOURS)
@SuppressWarnings("NullAway.Init")
class TableEnginesST {
    private static final int KILLS = Integer.getInteger("freshet.table.kills", 8);
    private static final long SEED = Long.getLong("freshet.seed", 1);
    private static final int BROKERS = 3;
    private static final int MIN_DELETES = 300;
    private static final int UNDONE_SNAPSHOTS = 8;
    private static final Map<String, String> SETTINGS = Map.of(
            "broker.session.timeout.ms",
            "9000",
            "transaction.state.log.num.partitions",
            "1",
            "table.writer.slots",
            "4",
            "table.maintenance.interval.ms",
            "40000");

    private final Random random = new Random(SEED);
    private final Map<Topic, History> histories = new EnumMap<>(Topic.class);
    private final List<String> differences = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private Warehouse warehouse;
    private Values values;
    private Traffic traffic;
    private Spark spark;

    @Test
    void enginesReadTheSameRowsAsAConsumer() throws Exception {
        PythonEngines.install();
        Spark.install();
        report("Seed " + SEED + ", " + KILLS + " kills, in " + directory);
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), BROKERS)
                        .settings(SETTINGS)
                        .start();
                Warehouse warehouse = Warehouse.of(CatalogAddress.of(cluster.http(1)));
                Spark spark = new Spark("http://" + cluster.http(1) + "/iceberg", directory.resolve("spark"))) {
            this.cluster = cluster;
            this.warehouse = warehouse;
            this.spark = spark;
            values = new Values(cluster.http(1));
            try (Traffic traffic = new Traffic(cluster.bootstrap(), values, SEED)) {
                this.traffic = traffic;
                createTables();
                run(new Killer(cluster, random));
            }
        }
    }

    private void run(Killer killer) throws Exception {
        kill(killer, 0, KILLS / 3);
        for (Topic topic : Topic.values()) {
            compactWithSpark(topic);
        }
        kill(killer, KILLS / 3, KILLS * 2 / 3);
        // The rollback could undo wrong rows.
        compareEngines();
        traffic.start();
        for (Topic topic : Topic.values()) {
            rollBackWithSpark(topic);
        }
        kill(killer, KILLS * 2 / 3, KILLS);

        traffic.release(Values.LAST_VERSION);
        for (Topic topic : Topic.values()) {
            awaitTable(
                    topic,
                    "has the last column",
                    table -> table.schema().findField("added_" + Values.LAST_VERSION) != null);
            awaitTable(
                    topic,
                    "has a commit of all brokers",
                    table -> history(topic).hasCommitOf(BROKERS));
            awaitTable(
                    topic, "is compacted by a broker", table -> history(topic).isCompacted());
        }
        compareEngines();
        for (Topic topic : Topic.values()) {
            verify(topic);
            history(topic).assertNoEqualityDeletes();
            report(history(topic).toString());
        }
        report(killer.toString());
        assertThat(differences).isEmpty();
        assertThat(killer.hasDeletedAnIndex()).isTrue();
    }

    private void createTables() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(Stream.of(Topic.values())
                            .map(topic ->
                                    new NewTopic(topic.topic(), Topic.PARTITIONS, (short) 1).configs(topic.settings()))
                            .toList())
                    .all()
                    .get();
        }
        traffic.start();
        for (Topic topic : Topic.values()) {
            awaitTable(topic, "has rows", table -> table.schema().findField("amount") != null);
            retry(() -> {
                warehouse
                        .open(topic.table())
                        .updateProperties()
                        .set("history.expire.max-snapshot-age-ms", "120000")
                        .commit();
                return true;
            });
        }
        assertThat(warehouse.open(Topic.ACCOUNTS.table()).schema().findType("amount"))
                .isEqualTo(Types.IntegerType.get());
    }

    /** Kills alternate between committers and remote writers. Two of seven hit a whole broker. */
    private void kill(Killer killer, int from, int to) throws Exception {
        for (int kill = from; kill < to; kill++) {
            traffic.release((kill + 1) * Values.LAST_VERSION / KILLS);
            if (kill % 10 == 1) {
                killer.deleteIndexes();
            }
            boolean isCommitter = kill % 2 == 0;
            boolean isWholeBroker = kill % 7 == 2 || kill % 7 == 5;
            awaitLong("a kill in the middle of a commit").until(() -> {
                Topic topic = awaitCommit(Topic.values());
                String location = warehouse.open(topic.table()).location();
                return killer.kill(topic, Path.of(URI.create(location).getPath(), "data"), isCommitter, isWholeBroker);
            });
            report("Kill " + (kill + 1) + "; " + histories.values());
        }
    }

    /** Under steady updates, Spark's compaction of an upsert table conflicts with newer deletes. It is then retried without them. */
    private void compactWithSpark(Topic topic) throws IOException {
        String call = "call freshet.system.rewrite_data_files(table => '%s', options => map('rewrite-all', 'true'))"
                .formatted(topic.table());
        String result;
        try {
            result = spark.sql(call).get(0);
        } catch (Spark.StatementException e) {
            report(String.valueOf(e.getMessage()));
            traffic.stop();
            result = retry(() -> spark.sql(call).get(0));
            traffic.start();
        }
        report("Spark has compacted " + topic.topic() + ": " + result);
        assertThat(new ObjectMapper()
                        .readTree(result)
                        .get("rewritten_data_files_count")
                        .asInt())
                .isPositive();
    }

    private void rollBackWithSpark(Topic topic) {
        awaitCommit(topic);
        String result = retry(() -> {
            List<Long> ancestors = SnapshotUtil.currentAncestorIds(warehouse.open(topic.table()));
            long target = ancestors.get(Math.min(UNDONE_SNAPSHOTS, ancestors.size() - 1));
            return spark.sql("call freshet.system.rollback_to_snapshot('%s', %d)".formatted(topic.table(), target))
                    .get(0);
        });
        report("Spark has rolled back " + topic.topic() + ": " + result);
    }

    /** Stops the traffic. */
    private void compareEngines() throws Exception {
        for (Topic topic : Topic.values()) {
            ConsumedRows consumed;
            Snapshot snapshot;
            do {
                traffic.start();
                awaitTable(topic, "has deletes", table -> hasDeletes(topic, table.currentSnapshot()));
                traffic.stop();
                ConsumedRows rows = new ConsumedRows(cluster.bootstrap(), topic, values);
                snapshot = awaitTable(topic, "has all records", table -> rows.isCoveredBy(progress(table)))
                        .currentSnapshot();
                consumed = rows;
                // Right after a compaction, there are no deletes that the engines could get wrong.
            } while (!hasDeletes(topic, snapshot));
            history(topic).assertNoEqualityDeletes();
            report("Reading %s with %d data files and %d deleted positions"
                    .formatted(
                            topic.topic(),
                            History.count(snapshot, SnapshotSummary.TOTAL_DATA_FILES_PROP),
                            History.count(snapshot, SnapshotSummary.TOTAL_POS_DELETES_PROP)));
            compareEngines(topic, snapshot.snapshotId(), consumed);
            assertThat(progress(warehouse.open(topic.table())).values().stream()
                            .mapToLong(PartitionProgress::deadLetters)
                            .sum())
                    .as("dead letters of %s", topic)
                    .isEqualTo(consumed.badRecords());
        }
    }

    private static boolean hasDeletes(Topic topic, Snapshot snapshot) {
        return !topic.isUpsert || History.count(snapshot, SnapshotSummary.TOTAL_POS_DELETES_PROP) >= MIN_DELETES;
    }

    /** A difference fails the test only at its end, so that the other engines show whether the table or one reader is wrong. */
    private void compareEngines(Topic topic, long snapshotId, ConsumedRows consumed) {
        String query = "select * from freshet.%s version as of %d".formatted(topic.table(), snapshotId);
        compare("spark, " + topic.topic(), consumed, () -> spark.sql(query));
        for (String engine : PythonEngines.readersOf(topic)) {
            compare(
                    engine + ", " + topic.topic(),
                    consumed,
                    () -> PythonEngines.read(engine, catalogUri(), topic.topic(), snapshotId));
        }
    }

    private void compare(String reader, ConsumedRows consumed, Callable<List<String>> rows) {
        try {
            consumed.assertSame(reader, rows.call());
        } catch (AssertionError | Exception e) {
            report(reader + " FAILED: " + e);
            differences.add(reader + ": " + e);
        }
    }

    private String catalogUri() {
        return "http://" + cluster.http(1) + "/iceberg";
    }

    private void verify(Topic topic) throws IOException, InterruptedException {
        Command verify = tableCommand(topic, "verify");
        if (topic.isUpsert) {
            // The workload includes invalid records, each of which could have been a change to a row.
            assertThat(verify.code()).as("%s", verify).isOne();
            assertThat(verify.output()).contains("changes are dead letters");
            Command discard = tableCommand(topic, "dlq", "discard", "--from-offset", "0");
            assertThat(discard.code()).as("%s", discard).isZero();
            verify = tableCommand(topic, "verify");
        }
        report(verify.output());
        assertThat(verify.code()).as("%s", verify).isZero();
        assertThat(verify.output()).contains("Sound:");
    }

    private Command tableCommand(Topic topic, String... command) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("table"));
        arguments.addAll(List.of(command));
        arguments.addAll(List.of("--topic", topic.topic(), "--http", cluster.http(1)));
        arguments.addAll(List.of("--bootstrap-server", cluster.bootstrap()));
        return Command.run(600, Map.of(), "freshet", arguments.toArray(String[]::new));
    }

    private static Map<Integer, PartitionProgress> progress(Table table) {
        return new CommitStream(table).peek().map(StreamHead::partitions).orElse(Map.of());
    }

    /** Returns the topic whose table advances first. */
    private Topic awaitCommit(Topic... topics) {
        Map<Topic, Map<Integer, PartitionProgress>> before = new EnumMap<>(Topic.class);
        List<Topic> order = new ArrayList<>(List.of(topics));
        Collections.shuffle(order, random);
        return awaitLong("a commit of " + order)
                .until(
                        () -> order.stream()
                                .filter(topic -> {
                                    Map<Integer, PartitionProgress> now = progress(open(topic));
                                    return !before.computeIfAbsent(topic, first -> now)
                                            .equals(now);
                                })
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private Table open(Topic topic) {
        Table table = warehouse.open(topic.table());
        history(topic).follow(table);
        return table;
    }

    private Table awaitTable(Topic topic, String what, Predicate<Table> condition) {
        return awaitLong(topic.topic() + " " + what).until(() -> open(topic), condition);
    }

    /** For changes that can conflict with the brokers' commits. */
    private static <T> T retry(Callable<T> change) {
        return awaitLong("a change of a table").until(change, result -> true);
    }

    private static ConditionFactory awaitLong(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(6))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(700))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(Exception.class);
    }

    private History history(Topic topic) {
        return histories.computeIfAbsent(topic, History::new);
    }

    private static void report(String text) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).withNano(0) + " " + text);
    }
}
