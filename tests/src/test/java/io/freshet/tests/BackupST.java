// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.checker.Operation;
import io.freshet.tests.checker.Step;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.nemesis.Verdicts;
import io.freshet.tests.workload.Workload;
import io.freshet.tests.workload.WorkloadOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The backup is killed at random while clients write and objects are compacted. Then the bucket and all volumes are destroyed, and the
 * cluster is restored from the backup. Seconds of load: {@code -Dfreshet.check.seconds} (40); seed: {@code -Dfreshet.seed}.
 */
@Slow.Storage
@RunsAlone
class BackupST {
    private static final String TOPIC = "checked";
    private static final String GROUP = "transactors-" + TOPIC + "-transactions";
    private static final int PARTITIONS = 4;

    /** What was acknowledged this long before a point must be in it: many upload intervals, because the machine may be busy. */
    private static final long UPLOAD_DELAY_MS = 10_000;

    private final int seconds = Integer.getInteger("freshet.check.seconds", 40);
    private final long seed = Long.getLong("freshet.seed", System.nanoTime());

    @TempDir
    Path directory;

    @Test
    void theRestoredClusterHasTheHistoryUpToTheStatedPoint() throws Exception {
        System.out.println("seed " + seed);
        Path bucket = directory.resolve("original-store");
        Map<String, String> settings = Map.of(
                "storage.uri", "file://" + bucket,
                "storage.upload.interval.ms", "200",
                "storage.compaction.interval.ms", "1000",
                "storage.delete.grace.ms", "1000",
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
        try (Store s3 = Store.start(directory.resolve("s3"), "backup");
                Cluster cluster = Cluster.of(directory.resolve("nodes"), 3)
                        .settings(settings)
                        .start()) {
            Path history = directory.resolve("history.jsonl");
            WorkloadOptions options = Workload.mixed(cluster.bootstrap(), TOPIC, PARTITIONS)
                    .topics(3, Map.of())
                    .producers(3, 400)
                    .consumers(3)
                    .transactors(2)
                    .lifeSeconds(10)
                    .seed(seed);
            long startMs;
            try (Workload workload = options.start(history)) {
                startMs = System.currentTimeMillis();
                awaitUploadedCommit(cluster, workload);
                backUpWithKills(s3, bucket);
                assertThat(workload.finish(Duration.ofSeconds(60)))
                        .as("seed %d: problems of the workload", seed)
                        .isEmpty();
                cluster.ids().forEach(cluster::kill);
            }
            Utils.delete(bucket.toFile());
            JsonNode report = restore(cluster, s3);
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();

            assertNoGroupIsAhead(cluster, report);
            Path reads = directory.resolve("reads.jsonl");
            assertThat(Workload.readAll(cluster.bootstrap(), TOPIC, PARTITIONS, reads, Duration.ofSeconds(60)))
                    .as("seed %d: the restored topics were read to their ends", seed)
                    .isTrue();
            long certainMs = report.at("/point/timeMs").asLong() - UPLOAD_DELAY_MS - startMs;
            Checker.Verdict verdict = check(history, reads, report.get("endOffsets"), certainMs * 1_000_000);
            Verdicts.print(System.out, verdict, Map.of(), List.of());
            assertThat(verdict.isGood())
                    .as("seed %d: %s", seed, verdict.findings())
                    .isTrue();
            assertThat(certainMs)
                    .as("milliseconds of load that the point must have")
                    .isPositive();
            assertThat(verdict.totals().acked())
                    .as("acknowledged records in the point")
                    .isGreaterThan(100);
        }
    }

    /** The transactors have short lives and timeouts, so on a busy machine their group can rebalance for long before its first commit. */
    private void awaitUploadedCommit(Cluster cluster, Workload workload) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(offsets(admin))
                            .as(
                                    "seed %d: offsets of %s before the backup; client errors %s",
                                    seed, GROUP, workload.errors())
                            .isNotEmpty());
            workload.awaitRecords(101);
            new BackupFixture(directory).awaitMirrored(admin);
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    /** Each process is killed at a random time after it has begun its first round, or when that round has ended. */
    private void backUpWithKills(Store s3, Path bucket) throws Exception {
        Random random = new Random(seed);
        Path log = directory.resolve("backup.log");
        Set<Path> seen = new HashSet<>();
        int kills = 0;
        int points = 0;
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        boolean hasPoint = false;
        int windowMs = 8000;
        while (System.nanoTime() < endNanos
                || !hasPoint
                || Math.min(points, kills - points) < 3
                || seen.stream().allMatch(Files::exists)) {
            Process backup = start(
                    s3,
                    log,
                    "backup --follow --keep 5s --metrics-listener 127.0.0.1:0 --bucket file://" + bucket + " --to "
                            + s3.uri("backup"));
            try {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> Files.readString(log).contains("Serving"));
                long killNanos = System.nanoTime() + random.nextInt(windowMs) * 1_000_000L;
                await().atMost(Duration.ofSeconds(90))
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> System.nanoTime() > killNanos
                                || Files.readString(log).contains("Points that"));
                hasPoint = Files.readString(log).contains("Points that");
                if (hasPoint) {
                    assertThat(ageSeconds(log)).isLessThan(120);
                    points++;
                }
                assertThat(backup.isAlive()).as(Files.readString(log)).isTrue();
            } finally {
                backup.destroyForcibly().waitFor();
            }
            kills++;
            assertThat(Files.readString(log)).doesNotContain("ERROR");
            windowMs = hasPoint ? windowMs / 2 + 1 : windowMs * 2; // so that about half of the rounds finish
            assertThat(Duration.ofNanos(System.nanoTime() - endNanos))
                    .as("the backup converges, and objects are compacted")
                    .isLessThan(Duration.ofMinutes(5));
            Path copies = directory.resolve("s3/backup");
            Directories.walkAlive(copies).stream()
                    .map(copies::relativize)
                    .filter(key -> ObjectKeys.objectId(key.toString()) >= 0)
                    .forEach(key -> seen.add(bucket.resolve(key)));
        }
        System.out.printf(
                "%d kills, %d during a round; the cluster has deleted %d of %d copied objects%n",
                kills, kills - points, seen.stream().filter(Files::notExists).count(), seen.size());
    }

    private static double ageSeconds(Path log) throws Exception {
        String port = Files.readString(log).replaceAll("(?s).*on port (\\d+).*", "$1");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .build();
        String metrics = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        return Double.parseDouble(metrics.replaceAll("(?s).*\nfreshet_backup_age_seconds ", ""));
    }

    /** Restores all nodes at the same time, and returns the report. */
    private JsonNode restore(Cluster cluster, Store s3) throws Exception {
        Map<Path, Process> restores = new HashMap<>();
        Set<JsonNode> reports = new HashSet<>();
        try {
            for (int id : cluster.ids()) {
                Utils.delete(cluster.dataDirectory(id).toFile());
                Path config = cluster.propertiesFile(id);
                Files.writeString(
                        config, "\nstorage.uri=file://" + directory.resolve("new") + "\n", StandardOpenOption.APPEND);
                Path log = directory.resolve("restore-" + id + ".log");
                restores.put(
                        log,
                        start(s3, log, "restore --output json --config " + config + " --from " + s3.uri("backup")));
            }
            for (Map.Entry<Path, Process> restore : restores.entrySet()) {
                assertThat(restore.getValue().waitFor(3, TimeUnit.MINUTES)).isTrue();
                String output = Files.readString(restore.getKey());
                assertThat(restore.getValue().exitValue()).as(output).isZero();
                reports.add(new ObjectMapper()
                        .readTree(output.substring(output.indexOf("{\n")))
                        .get("backup"));
            }
        } finally {
            restores.values().forEach(Process::destroyForcibly);
        }
        assertThat(reports).hasSize(1);
        System.out.println(reports);
        return reports.iterator().next();
    }

    private Process start(Store s3, Path log, String arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(FreshetProcess.distribution().resolve("bin/freshet").toString(), "storage"));
        command.addAll(List.of(arguments.split(" ", -1)));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(s3.credentials());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.start();
    }

    private void assertNoGroupIsAhead(Cluster cluster, JsonNode report) throws Exception {
        JsonNode ends = report.get("endOffsets");
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            assertThat(offsets(admin))
                    .as(
                            "seed %d: restored offsets of %s, which had committed before the point; moves %s, end offsets %s",
                            seed, GROUP, report.get("clampedOffsets"), ends)
                    .isNotEmpty()
                    .allSatisfy((partition, committed) -> assertThat(committed.offset())
                            .isLessThanOrEqualTo(ends.get(partition.toString()).asLong()));
        }
    }

    /**
     * Checks the reads of the restored cluster against the writes to the original. A send counts as acknowledged if it is below the stated
     * end of its partition or was acknowledged before {@code certainNanos}, and a transaction if it ended before then. The outcome of the
     * others is unknown, unless they failed. The original's polls are left out, because they would hide a loss.
     */
    private static Checker.Verdict check(Path history, Path reads, JsonNode ends, long certainNanos)
            throws IOException {
        Checker checker = new Checker();
        HistoryReader.read(history, operation -> {
            boolean isCertain = operation.timeNanos() < certainNanos || operation.type() == Operation.Type.FAIL;
            boolean isTransaction = operation.function() == Operation.Function.TXN;
            if (operation.type() == Operation.Type.INVOKE) {
                checker.add(operation);
            } else if (operation.function() == Operation.Function.SEND || (isTransaction && isCertain)) {
                List<Step> sends = operation.steps().stream()
                        .filter(step -> step.isSend()
                                && ((isCertain && (isTransaction || operation.timeNanos() < certainNanos))
                                        || step.offset() < ends.get(step.key()).asLong()))
                        .toList();
                checker.add(with(operation, operation.process(), sends));
            }
        });
        HistoryReader.read(reads, read -> checker.add(with(read, -1 - read.process(), read.steps())));
        return checker.finish();
    }

    private static Operation with(Operation operation, int process, List<Step> steps) {
        return new Operation(
                operation.index(),
                operation.timeNanos(),
                process,
                operation.type(),
                operation.function(),
                steps,
                operation.keys(),
                operation.error());
    }
}
