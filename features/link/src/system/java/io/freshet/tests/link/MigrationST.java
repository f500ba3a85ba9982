// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.Freshet;
import io.freshet.link.state.Phase;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.link.MigrationFaults.Victim;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves producers, a consumer group and a Streams job from Apache Kafka to three brokers under load, with a switch, a return and a second
 * switch. Needs python3-confluent-kafka.
 */
@Slow.Link
class MigrationST {
    private final long seed = Long.getLong("freshet.link.seed", 1);
    private final Random random = new Random(seed);
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private KafkaProcess source;
    private Cluster cluster;
    private Admin admin;
    private List<MovedProducer> producers;
    private MovedGroup group;
    private MigrationFaults faults;
    private boolean hasFaults;
    private long kills = seed;

    private interface Action {
        void run() throws Exception;
    }

    @Test
    void withoutFaults() throws Exception {
        migrate();

        // The link leaves the rehearsal's topic alone even if it selects it.
        link("add", "--topics", "freshet-rehearsal-.*");
        assertThat(run("link", "rehearse", "old", "--bootstrap-server", cluster.bootstrap()))
                .isZero();
        for (Admin side : List.of(admin, source.admin())) {
            await().untilAsserted(() -> assertThat(side.listTopics().names().get())
                    .noneMatch(name -> name.startsWith("freshet-rehearsal-")));
        }
    }

    @Test
    @LongRun
    @Expects("cannot connect to broker") // A node that is killed in consecutive steps can miss two probes in a row.
    void withANodeKilledInEachStep() throws Exception {
        hasFaults = true;
        migrate();
    }

    @AfterEach
    void close() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private void migrate() throws Exception {
        System.out.println("Seed " + seed + ", logs in " + directory);
        startClusters();
        String topic = source.createTopic("orders", MovedProducer.PARTITIONS, Map.of());
        CountingJob job = new CountingJob(source.createTopic(topic + "-in", 1, Map.of()), directory.resolve("streams"));
        job.run("first", source.bootstrap(), 0);
        job.run("second", source.bootstrap(), CountingJob.RECORDS);
        HistoryWriter history = open(HistoryWriter.create(directory.resolve("history.jsonl")));
        startClients(topic, history);

        InterceptingProxy proxy = open(new InterceptingProxy(source.bootstrap()));
        faults = new MigrationFaults(cluster, admin, proxy, topic, job.input());
        link("create", "--source", hasFaults ? proxy.bootstrap() : source.bootstrap());
        step("copy", Victim.CONTROLLER, () -> {
            link("add", "--topics", topic + ".*", "--groups", topic + ".*");
            await().atMost(MovedClient.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> admin.listTopics().names().get().contains(topic));
        });
        step("move the clients", Victim.LEADER, () -> {
            producers.get(0).moveTo(cluster.bootstrap());
            moveGroupToFreshet();
            producers.get(1).moveTo(cluster.bootstrap());
        });
        switchOver("switch");
        group.stop();
        handOver("return", Phase.RETURNING, "return");
        group.moveTo(source.bootstrap());
        producers.get(1).moveTo(source.bootstrap());
        producers.get(1).moveTo(cluster.bootstrap());
        switchOver("second switch");
        moveGroupToFreshet();
        if (hasFaults) { // Until each kind of node has died in each phase.
            handOver("second return", Phase.RETURNING, "return");
            switchOver("third switch");
            handOver("third return", Phase.RETURNING, "return");
            link("switch", "--quiet-period", "2s");
        }

        for (MovedProducer producer : producers) {
            producer.stop();
        }
        Batches.awaitEqual(source.admin(), admin, topic);
        Batches.awaitEqual(source.admin(), admin, job.changelog());
        System.out.println("Both clusters have the same batches");
        link("finish");
        resume(job);
        evaluate(topic, history);
    }

    /** The first instance has a checkpoint from Kafka, so it must restore only what the second instance added there. */
    private void resume(CountingJob job) {
        CountingJob.Restored restored = job.run("first", cluster.bootstrap(), 2 * CountingJob.RECORDS);
        System.out.println("The Streams job resumed: " + restored);
        assertThat(restored.fromOffset()).isGreaterThanOrEqualTo(CountingJob.RECORDS);
        assertThat(restored.records()).isEqualTo(CountingJob.RECORDS);
    }

    private void startClusters() throws Exception {
        source = open(KafkaProcess.shared());
        Map<String, String> settings = new java.util.HashMap<>();
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.num.partitions", "3");
        settings.put("group.initial.rebalance.delay.ms", "0");
        cluster = open(Cluster.of(Files.createDirectory(directory.resolve("freshet")), 3)
                .settings(settings)
                .start());
        admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
        opened.add(() -> admin.close(Duration.ZERO));
    }

    private void startClients(String topic, HistoryWriter history) throws Exception {
        int rate = hasFaults ? 120 : 600; // Restarting nodes need the CPU.
        producers = List.of(
                open(new MovedProducer("Java", Sender.Java::new, topic, history, 0, rate)),
                open(new MovedProducer("librdkafka", Sender.Librdkafka::new, topic, history, 1, rate)));
        group = open(new MovedGroup(topic + "-readers", topic, history, 2));
        for (MovedProducer producer : producers) {
            producer.moveTo(source.bootstrap());
        }
        group.moveTo(source.bootstrap());
    }

    private void moveGroupToFreshet() throws Exception {
        group.stop();
        if (hasFaults) {
            awaitGroupOffsets();
        }
        group.moveTo(cluster.bootstrap());
    }

    /** A group's first member waits for its offsets for only a few seconds, which an outage can exceed. */
    private void awaitGroupOffsets() {
        await("the group's offsets are copied")
                .atMost(MovedClient.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(offsets(admin)).isEqualTo(offsets(source.admin())));
    }

    private Map<TopicPartition, Long> offsets(Admin side) throws Exception {
        return side.listConsumerGroupOffsets(group.name).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    /** With faults, a node is killed and restarted while the action runs. */
    private void step(String name, Victim victim, Action action) throws Exception {
        producers.forEach(MovedProducer::takeLongestPauseMs);
        CompletableFuture<String> fault = hasFaults
                ? faults.killAfter(victim, 100 + random.nextInt(1500))
                : CompletableFuture.completedFuture("no fault");
        try {
            action.run();
        } finally {
            fault.join();
        }
        endStep(name, fault.join());
    }

    private void switchOver(String name) throws Exception {
        link("check", "--quiet-period", "2s");
        handOver(name, Phase.SWITCHING, "switch", "--quiet-period", "2s");
    }

    /** With faults, a node is killed in the phase, and then the command is repeated. */
    private void handOver(String name, Phase phase, String... command) throws Exception {
        producers.forEach(MovedProducer::takeLongestPauseMs);
        Victim victim = Victim.values()[Math.floorMod(kills++, Victim.values().length)];
        boolean isLate = kills / 2 % 2 == 1;
        String fault = hasFaults ? faults.killIn(phase, victim, isLate, command) : "no fault";
        link(command);
        endStep(name, fault);
    }

    private void endStep(String name, String fault) throws Exception {
        cluster.awaitReady();
        producers.forEach(MovedClient::awaitProgress);
        group.awaitProgress();
        System.out.printf(
                "Step %s (%s): longest producer pause %s%n",
                name,
                fault,
                producers.stream()
                        .map(producer -> producer.name + " " + producer.takeLongestPauseMs() + " ms")
                        .toList());
    }

    /** Repeats {@code freshet link COMMAND} until it succeeds, as an operator would. */
    private void link(String... command) {
        await("freshet link " + String.join(" ", command))
                .atMost(MovedClient.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> runLink(cluster.bootstrap(), command) == 0);
    }

    /** Runs {@code freshet link COMMAND} once, and returns the exit code. */
    static int runLink(String bootstrap, String... command) throws ReflectiveOperationException {
        List<String> arguments =
                new ArrayList<>(List.of("link", command[0], LinkedCluster.LINK, "--bootstrap-server", bootstrap));
        arguments.addAll(List.of(command).subList(1, command.length));
        int code = run(arguments.toArray(String[]::new));
        System.out.println("freshet link " + command[0] + " exited with " + code);
        assertThat(code).as("valid arguments").isNotEqualTo(2);
        return code;
    }

    /** Runs {@code freshet} in this JVM, so that it starts at once. */
    static int run(String... arguments) throws ReflectiveOperationException {
        Method run = Freshet.class.getDeclaredMethod("run", String[].class);
        run.setAccessible(true);
        return (int) run.invoke(null, (Object) arguments);
    }

    private void evaluate(String topic, HistoryWriter history) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = IntStream.range(0, MovedProducer.PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
        long records = admin.listOffsets(latest).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
        await("the group reads to the end")
                .atMost(MovedClient.TIMEOUT)
                .until(() -> offsets(admin).values().stream()
                                .mapToLong(Long::longValue)
                                .sum()
                        == records);
        group.stop();
        history.close();
        Checker.Verdict verdict = HistoryReader.check(directory.resolve("history.jsonl"));
        System.out.printf(
                "%s%nThe group read %d of %d records; anomalies: %s%n",
                verdict.totals(), group.records(), records, verdict.findings());
        assertThat(verdict.findings().kinds())
                .as("seed %d: %s", seed, verdict.findings())
                .isEmpty();
        assertThat(records).as("records in the log").isEqualTo(verdict.totals().acked());
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.add(part);
        return part;
    }
}
