// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operations/restore.md on three voters and three other brokers in three racks, where a slot has two copies. */
@Slow.Cluster
@Slow.Storage
@LongRun
@SuppressWarnings("NullAway.Init")
class LostReplicasST {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final List<Integer> BROKERS = List.of(4, 5, 6);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private Clients clients;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.of(directory.resolve("cluster"), 6)
                .settings(Map.of(
                        "broker.session.timeout.ms", "15000",
                        "offsets.topic.num.partitions", "3",
                        "transaction.state.log.num.partitions", "3",
                        "group.initial.rebalance.delay.ms", "0"))
                .nodeSettings(node -> Map.of("broker.rack", "rack-" + node.id() % 3))
                .start();
        clients = new Clients(cluster.bootstrap());
        clients.createTopic(TOPIC, PARTITIONS, Map.of());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void fsckFindsNothingUnderLoadAndARepairEndsTheWalsOfTwoDestroyedBrokers() throws Exception {
        checkWhileWalsAreWrittenTrimmedAndMoved();
        destroyAnOwnerAndItsPartnerAndFollowTheAdvice();
    }

    private void checkWhileWalsAreWrittenTrimmedAndMoved() throws Exception {
        try (Workload workload = Workload.mixed(cluster.bootstrap(), "checked", PARTITIONS)
                .producers(1, 20)
                .transactors(0)
                .start(directory.resolve("history.jsonl"))) {
            for (int round = 0; round < 2; round++) {
                workload.awaitProgress(TIMEOUT);
                Command fsck = storage("fsck", "--http", cluster.http(round + 1));
                assertThat(fsck.requireSuccess() + fsck.errors()).doesNotContain("only one readable copy");
                if (round == 0) {
                    freshet("broker", "drain", "3", "--bootstrap-server", cluster.bootstrap())
                            .requireSuccess();
                }
            }
            assertThat(workload.verify()).isPositive();
        }
    }

    private void destroyAnOwnerAndItsPartnerAndFollowTheAdvice() throws Exception {
        List<Integer> pair = ownerAndPartner();
        write();
        FaultErrors.LOST_STORE.allow();
        destroy(pair);

        String advice = awaitAdvice(pair);
        unregister(pair.get(0), "--bootstrap-server", cluster.bootstrap(1));
        unregister(pair.get(1), "--bootstrap-controller", controllerListener(1));
        assertThat(endWals(advice)).isZero();

        write();
        await().atMost(TIMEOUT)
                .until(() -> storage("repair", "--http", cluster.http(1)).code() == 0);
    }

    @Test
    void anAcceptedLossWaitsForAPartnerThatIsOnlyUnreachable() throws Exception {
        List<Integer> pair = ownerAndPartner();
        Map<Integer, Long> written = write();
        FaultErrors.LOST_STORE.allow();
        pair.forEach(cluster::kill);
        wipe(pair.get(0));

        assertThat(endWals(awaitAdvice(pair)))
                .as("the exit code while a node is awaited")
                .isOne();
        await().atMost(TIMEOUT).until(() -> runningLogs().contains("restore.md#lost-replicas)\n"));
        cluster.start(pair.get(1));

        assertThat(write()).allSatisfy((partition, end) -> assertThat(end).isGreaterThan(written.get(partition)));
    }

    @Test
    void threeVotersStartFromTheBucketAlone() throws Exception {
        Map<Integer, Long> uploaded = writeAndUpload();
        write();
        FaultErrors.LOST_STORE.allow();
        destroy(cluster.ids());

        Command rejected = storage("restore", "--config", config(1));
        assertThat(rejected.errors()).contains("no surviving replica holds", "--accept-loss");
        restoreVoters("--accept-loss");
        cluster.voters().forEach(cluster::start);

        assertKept(uploaded);
        storage("fsck", "--http", cluster.http(1)).requireSuccess();
    }

    @Test
    void aRestoreKeepsWhatReturningBrokersHold() throws Exception {
        Map<Integer, Long> written = write();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            List<PartitionInfo> partitions = producer.partitionsFor(TOPIC);
            written.putAll(write());
            FaultErrors.LOST_STORE.allow();
            cluster.ids().forEach(cluster::kill);
            partitions.stream()
                    .filter(partition -> !BROKERS.contains(partition.leader().id()))
                    .forEach(partition -> written.remove(partition.partition()));
        }
        destroy(cluster.voters());

        restoreVoters("--accept-loss");
        BROKERS.forEach(cluster::start);
        cluster.voters().forEach(cluster::start);

        assertKept(written);
        assertThat(runningLogs()).doesNotContain("did not return after the restore");
    }

    @Test
    void threeVotersStartFromABackupAndOneFromARebuild() throws Exception {
        Map<Integer, Long> uploaded = writeAndUpload();
        String backup = directory.resolve("backup").toUri().toString();
        storage("backup", "--bucket", bucket(), "--to", backup).requireSuccess();
        write();
        FaultErrors.LOST_STORE.allow();
        destroy(cluster.ids());

        for (int id : cluster.voters()) {
            configure(id, "storage.uri=" + directory.resolve("restored").toUri());
        }
        restoreVoters("--from", backup);
        cluster.voters().forEach(cluster::start);
        assertKept(uploaded);

        destroy(cluster.voters());
        configure(1, "storage.uri=" + bucket());
        storage("fsck", "--rebuild", "--accept-loss", "--config", config(1));
        configure(1, "wal.lanes=s3", "wal.lane=s3", "metadata.mirror=off");
        cluster.start(1);
        assertKept(uploaded);
    }

    /** Two brokers that are not voters, so that the quorum survives them, and of which one holds the other's second copies. */
    private List<Integer> ownerAndPartner() {
        List<Integer> pair = new ArrayList<>();
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
            write();
            for (JsonNode wal : get(1, "/api/storage/wals").get("wals")) {
                int owner = wal.get("brokerId").asInt();
                String query = "?broker=" + owner + "&epoch=" + wal.get("brokerEpoch");
                for (JsonNode store : get(1, "/api/storage/wals/copies" + query).get("stores")) {
                    int node = Integer.parseInt(store.get("uri").asText().replace("node://", ""));
                    if (node != owner
                            && BROKERS.containsAll(List.of(owner, node))
                            && !store.get("slots").isEmpty()) {
                        return pair.addAll(List.of(owner, node));
                    }
                }
            }
            return false;
        });
        return pair;
    }

    private String awaitAdvice(List<Integer> failed) {
        await().atMost(TIMEOUT)
                .until(() -> get(1, "/api/storage/wals")
                        .get("wals")
                        .valueStream()
                        .noneMatch(wal -> failed.contains(wal.get("brokerId").asInt())
                                && wal.get("ownerAlive").asBoolean()));
        return await().atMost(TIMEOUT)
                .until(
                        () -> storage("repair", "--accept-loss", "--http", cluster.http(1))
                                .output(),
                        output -> output.contains("may hold the only copies"));
    }

    /** The command fails until the broker's session has expired. */
    private static void unregister(int id, String option, String address) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> Command.run(
                                120,
                                Map.of(),
                                "kafka-cluster.sh",
                                "unregister",
                                option,
                                address,
                                "--id",
                                Integer.toString(id))
                        .requireSuccess());
    }

    /** Returns the exit code. */
    private int endWals(String advice) throws Exception {
        assertThat(advice).contains("end-wal --http " + cluster.http(1));
        await().atMost(TIMEOUT)
                .until(() -> get(1, "/api/status").findValuesAsText("check").contains("wal_blocked"));
        Command accepted = storage("end-wal", "--http", cluster.http(1), "--accept-loss");
        assertThat(accepted.output()).contains("Accepted loss");
        return accepted.code();
    }

    /** Appends a record to each partition, and returns their end offsets. */
    private Map<Integer, Long> write() throws Exception {
        String timeoutMs = Long.toString(TIMEOUT.toMillis());
        try (KafkaProducer<byte[], byte[]> producer =
                clients.producer(Map.of("max.block.ms", timeoutMs, "delivery.timeout.ms", timeoutMs))) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[100])));
            }
            Map<Integer, Long> ends = new TreeMap<>();
            for (Future<RecordMetadata> record : sent) {
                ends.put(record.get().partition(), record.get().offset() + 1);
            }
            return ends;
        }
    }

    private Map<Integer, Long> writeAndUpload() throws Exception {
        Map<Integer, Long> ends = write();
        await().atMost(TIMEOUT)
                .until(() -> get(1, "/api/storage/streams").findValues("endOffset").stream()
                                .filter(end -> end.asLong() > 0)
                                .count()
                        >= PARTITIONS);
        return ends;
    }

    /** Every partition accepts a record after the earlier ones, and serves them all. */
    private void assertKept(Map<Integer, Long> earlierEnds) throws Exception {
        Map<Integer, Long> ends = write();
        assertThat(earlierEnds)
                .isNotEmpty()
                .allSatisfy((partition, end) -> assertThat(ends.get(partition)).isGreaterThan(end));
        Map<Integer, Long> counts = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            List<TopicPartition> partitions = Workload.partitionsOf(TOPIC, PARTITIONS);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> counts.merge(record.partition(), 1L, Long::sum));
                return counts.equals(ends);
            });
        }
    }

    private void restoreVoters(String... options) throws Exception {
        for (int id : cluster.voters()) {
            storage(Stream.concat(Stream.of("restore", "--config", config(id)), Stream.of(options))
                            .toArray(String[]::new))
                    .requireSuccess();
        }
    }

    private void destroy(List<Integer> ids) throws IOException {
        ids.stream().filter(id -> cluster.process(id).isPresent()).forEach(cluster::kill);
        for (int id : ids) {
            wipe(id);
        }
    }

    private void wipe(int id) throws IOException {
        Utils.delete(cluster.dataDirectory(id).toFile());
    }

    private void configure(int id, String... lines) throws IOException {
        Files.write(cluster.propertiesFile(id), List.of(lines), StandardOpenOption.APPEND);
    }

    private String config(int id) {
        return cluster.propertiesFile(id).toString();
    }

    private String controllerListener(int id) throws IOException {
        return Utils.loadProps(config(id)).getProperty("listeners").replaceFirst(".*CONTROLLER://", "");
    }

    private String bucket() {
        return directory.resolve("cluster/objects").toUri().toString();
    }

    private String runningLogs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (int id : cluster.ids()) {
            logs.append(cluster.process(id).isPresent() ? cluster.log(id) : "");
        }
        return logs.toString();
    }

    private JsonNode get(int id, String path) throws IOException {
        try (InputStream body =
                URI.create("http://" + cluster.http(id) + path).toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }

    private static Command storage(String... arguments) throws Exception {
        return freshet(Stream.concat(Stream.of("storage"), Stream.of(arguments)).toArray(String[]::new));
    }

    private static Command freshet(String... arguments) throws Exception {
        Command command = Command.run(180, Map.of(), "freshet", arguments);
        System.out.println("freshet " + String.join(" ", arguments) + "\n" + command.output() + command.errors());
        return command;
    }
}
