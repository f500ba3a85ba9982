// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.link.Batches;
import io.freshet.tests.link.LinkCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link to two Apache Kafka brokers with SASL_SSL and SCRAM, as a user with only the documented permissions, while the source fails. */
@LongRun
@Slow.Link
@SuppressWarnings("NullAway.Init")
class SecuredSourceST {
    private static final String PASSWORD = "correct-horse-battery";
    private static final String SECRET = "the-secret-of-all-brokers";
    private static final String ORDERS = "orders";
    private static final String AUDIT = "audit";

    @TempDir
    Path directory;

    private final List<Future<RecordMetadata>> forwarded = new ArrayList<>();
    private Admin source;
    private Admin target;
    private LinkCommandLine link;
    private KafkaProducer<String, String> moved;

    @Test
    void copiesAndForwardsThroughFailuresOfTheSource() throws Exception {
        Certificates authority = new Certificates(directory.resolve("certificates"));
        Path keys = authority.issue("kafka.p12", "CN=kafka", "ip:127.0.0.1", 0, 30);
        String address = "127.0.0.1:" + Ports.free();
        Path data = Files.createDirectories(directory.resolve("freshet")).resolve("data");
        try (KafkaProcess first = KafkaProcess.start(directory.resolve("kafka-1"), settings(address, keys));
                KafkaProcess second =
                        first.addBroker(directory.resolve("kafka-2"), 2, settings("127.0.0.1:" + Ports.free(), keys));
                FreshetProcess freshet = FreshetProcess.start(
                        data,
                        "--override",
                        "link.secret=" + SECRET,
                        "--override",
                        "metadata.mirror=async",
                        "--override",
                        "table.writer.process=false");
                Admin admin = Admin.create(Map.of("bootstrap.servers", freshet.bootstrap()));
                var direct = producer(first.bootstrap())) {
            source = first.admin();
            target = admin;
            link = new LinkCommandLine(freshet.bootstrap());
            prepareSource();
            link.succeed(
                    "create", "--source", address, "--source-config", clientConfig(authority), "--allow-open-access");
            link.succeed("add", "--topics", ORDERS + "|" + AUDIT);
            direct.send(new ProducerRecord<>(AUDIT, "first")).get();
            Batches.awaitEqual(source, target, AUDIT);
            Batches.awaitEqual(source, target, ORDERS);
            moved = producer(freshet.bootstrap());
            awaitForwarded();

            moveLeaderUnderLoad();
            forward();
            second.kill();
            awaitForwarded();
            losePermission(direct);

            first.kill();
            link.awaitStatus("Cannot connect to the source");
            forward();
            first.start();
            awaitForwarded();

            source.deleteTopics(List.of(AUDIT)).all().get();
            eventually(() -> create(new NewTopic(AUDIT, Map.of(0, List.of(1)))));
            link.awaitStatus("has diverged");
            awaitForwarded();
            freshet.stop();
            freshet.start();
            awaitForwarded();
            link.awaitStatus("Stopped because of audit-0");
            target.deleteTopics(List.of(AUDIT)).all().get();
            direct.send(new ProducerRecord<>(AUDIT, "again")).get();
            Batches.awaitEqual(source, target, AUDIT);

            link.succeed("switch", "--topics", ORDERS, "--quiet-period", "1s", "--accept", "access");
            awaitForwarded();
            freshet.stop();
        }
        assertThat(link.transcript()).doesNotContain(PASSWORD, SECRET);
        assertThat(filesWith(data.resolve("objects"), "\"sealedSettings\":\"secret-"))
                .isNotEmpty();
        assertThat(filesWith(data.resolve("objects"), SECRET)).isEmpty();
        assertThat(Files.readString(data.resolveSibling("data.log"))).doesNotContain(SECRET);
        assertThat(filesWith(data.getParent(), PASSWORD)).isEmpty();
    }

    @AfterEach
    void closeProducer() {
        if (moved != null) {
            moved.close(Duration.ZERO);
        }
    }

    private void prepareSource() throws Exception {
        eventually(() -> create(new NewTopic(ORDERS, Map.of(0, List.of(1, 2), 1, List.of(2, 1)))));
        create(new NewTopic(AUDIT, Map.of(0, List.of(1))));
        source.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "link", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), PASSWORD)))
                .all()
                .get();
        List<AclBinding> acls = new ArrayList<>();
        for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE_CONFIGS)) {
            acls.add(allow(ResourceType.TOPIC, ORDERS, operation));
            acls.add(allow(ResourceType.TOPIC, AUDIT, operation));
        }
        acls.add(allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.IDEMPOTENT_WRITE));
        acls.add(allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE));
        source.createAcls(acls).all().get();
    }

    private void moveLeaderUnderLoad() throws Exception {
        TopicPartition partition = new TopicPartition(ORDERS, 0);
        source.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
                .all()
                .get();
        eventually(() -> {
            forward();
            source.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
            assertThat(source.describeTopics(List.of(ORDERS))
                            .allTopicNames()
                            .get()
                            .values())
                    .flatMap(topic -> topic.partitions())
                    .allMatch(info -> info.leader().id() == 2 && info.isr().size() == 2);
        });
        awaitForwarded();
    }

    private void losePermission(KafkaProducer<String, String> direct) throws Exception {
        AclBinding read = allow(ResourceType.TOPIC, AUDIT, AclOperation.READ);
        source.deleteAcls(List.of(read.toFilter())).all().get();
        link.awaitStatus("may not read the topic at the source; add an ACL there");
        direct.send(new ProducerRecord<>(AUDIT, "second")).get();
        awaitForwarded();
        assertThat(Batches.of(target, AUDIT).get(0)).hasSize(1);

        source.createAcls(List.of(read)).all().get();
        Batches.awaitEqual(source, target, AUDIT);
    }

    private void forward() {
        for (int i = 0; i < 200; i++) {
            forwarded.add(moved.send(new ProducerRecord<>(ORDERS, i % 2, null, "order " + forwarded.size())));
        }
    }

    /** Consecutive offsets show that no record was lost, duplicated or reordered. */
    private void awaitForwarded() throws Exception {
        forward();
        for (int i = 0; i < forwarded.size(); i++) {
            assertThat(forwarded.get(i).get().offset()).isEqualTo(i / 2);
        }
        Batches.awaitEqual(source, target, ORDERS);
    }

    private void create(NewTopic topic) throws Exception {
        source.createTopics(List.of(topic)).all().get();
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:link", "*", operation, AclPermissionType.ALLOW));
    }

    private static Map<String, String> settings(String address, Path keys) {
        Map<String, String> settings = new HashMap<>();
        settings.put("listeners", "SASL_SSL://" + address);
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put(
                "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        settings.put("ssl.keystore.location", keys.toString());
        settings.put("ssl.keystore.password", Certificates.PASSWORD);
        settings.put("auto.create.topics.enable", "false");
        return settings;
    }

    private String clientConfig(Certificates authority) throws IOException {
        return Files.write(
                        directory.resolve("source.properties"),
                        List.of(
                                "security.protocol=SASL_SSL",
                                "sasl.mechanism=SCRAM-SHA-512",
                                "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
                                        + " username=\"link\" password=\"" + PASSWORD + "\";",
                                "ssl.truststore.type=PEM",
                                "ssl.truststore.location=" + authority.trusted()))
                .toString();
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "batch.size", 500, "delivery.timeout.ms", 240_000),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Skips the block WAL, which is large and holds only records. */
    private static List<Path> filesWith(Path directory, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : Directories.walkAlive(directory).stream()
                .filter(path -> Files.isRegularFile(path) && !path.endsWith("block.wal"))
                .toList()) {
            if (Directories.readAlive(file).contains(text)) {
                found.add(file);
            }
        }
        return found;
    }
}
