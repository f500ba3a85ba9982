// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drill "all voters lost": a secured cluster on the S3 WAL is killed under load, and restored from the bucket alone. */
@Slow.Cluster
@Slow.Storage
@LongRun
class AllVotersLostST {
    private static final String BUCKET = "cluster";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final int ROWS = 50;

    @TempDir
    Path temp;

    @Test
    void everythingAcknowledgedComesBack() throws Exception {
        Certificates certificates = new Certificates(temp.resolve("keys"));
        try (Store s3 = Store.start(temp.resolve("s3"), BUCKET);
                Cluster cluster = Cluster.of(temp.resolve("nodes"), 3)
                        .settings(settings(s3, certificates))
                        .environment(s3.credentials())
                        .start()) {
            Map<String, String> superUser = authentication(certificates, "PLAIN", PLAIN, "node");
            Clients operator = new Clients(cluster.bootstrap(), superUser);
            Clients application =
                    new Clients(cluster.bootstrap(), authentication(certificates, "SCRAM-SHA-256", SCRAM, "app"));
            setUp(operator, application);
            awaitRows(cluster, s3, superUser, ROWS);
            Workload writers =
                    application.workload("app-orders", 6).producers(2, 100).start();
            try (Workload transactions =
                    application.workload("app-payments", 3).transactors(2).start()) {
                writers.awaitProgress();
                transactions.awaitProgress();

                Command rejected = restore(cluster, s3, 1, "elsewhere");
                assertThat(rejected.code()).isEqualTo(1);
                assertThat(rejected.errors()).contains("is running");

                Map<String, Object> before = changeAndDescribe(operator, application);
                for (int id : cluster.ids()) {
                    cluster.kill(id);
                    Utils.delete(cluster.dataDirectory(id).toFile());
                }

                for (int id : List.of(1, 2)) {
                    Command restored = restore(cluster, s3, id, "");
                    System.out.println(restored.output());
                    assertThat(restored.code()).as(restored.errors()).isZero();
                    assertThat(restored.output()).contains("1 users", "No record in the object store is lost");
                    cluster.start(id);
                }
                cluster.awaitReady();
                assertThat(restore(cluster, s3, 3, "").output()).contains("gets the metadata from the quorum");
                cluster.start(3);
                cluster.awaitReady();

                assertThat(describe(operator)).isEqualTo(before);
                writers.awaitProgress();
                transactions.awaitProgress();
                transactions.verify();
            } finally {
                writers.stop();
            }
            writers.verify();
            assertThat(read(application, "app-last")).isEqualTo(1);
            assertThatThrownBy(() -> application.createTopic("other", 1, Map.of()))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            write(application, "app-events", ROWS);
            awaitRows(cluster, s3, superUser, 2 * ROWS);
            try (Admin admin = operator.admin()) {
                assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
                        .hasSize(3)
                        .allMatch(voter -> voter.logEndOffset() > 0);
            }
        }
    }

    private Map<String, String> settings(Store s3, Certificates certificates) throws Exception {
        String node = PLAIN + " username=\"node\" password=\"node-secret\" user_node=\"node-secret\";";
        Map<String, String> values = new HashMap<>();
        values.put("storage.uri", s3.uri());
        values.put("wal.lanes", "s3");
        values.put("wal.lane", "s3");
        values.put("storage.upload.interval.ms", "1500"); // uploads and WAL trims are in flight at any time
        values.put("table.writer.process", "false"); // saves the start of another JVM
        values.put("broker.session.timeout.ms", "10000");
        values.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL");
        values.put("ssl.keystore.type", "PKCS12");
        values.put(
                "ssl.keystore.location",
                certificates
                        .issue("node.p12", "CN=node", "dns:localhost,ip:127.0.0.1", -1, 365)
                        .toString());
        values.put("ssl.keystore.password", Certificates.PASSWORD);
        values.put("ssl.truststore.type", "PEM");
        values.put("ssl.truststore.location", certificates.trusted().toString());
        values.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        values.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        values.put("sasl.mechanism.controller.protocol", "PLAIN");
        values.put("listener.name.plaintext.plain.sasl.jaas.config", node);
        values.put("listener.name.plaintext.scram-sha-256.sasl.jaas.config", SCRAM + ";");
        values.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
        values.put("listener.name.controller.plain.sasl.jaas.config", node);
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        values.put("super.users", "User:node");
        values.put("offsets.topic.num.partitions", "3");
        values.put("transaction.state.log.num.partitions", "3");
        return values;
    }

    private static Map<String, String> authentication(
            Certificates certificates, String mechanism, String module, String user) {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificates.trusted().toString(),
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module + " username=\"" + user + "\" password=\"" + user + "-secret\";");
    }

    private static void setUp(Clients operator, Clients application) throws Exception {
        try (Admin admin = operator.admin()) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "app", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "app-secret")))
                    .all()
                    .get();
            admin.createAcls(List.of(
                            allow(ResourceType.TOPIC, "app-", PatternType.PREFIXED),
                            allow(ResourceType.GROUP, "*", PatternType.LITERAL),
                            allow(ResourceType.TRANSACTIONAL_ID, "*", PatternType.LITERAL)))
                    .all()
                    .get();
        }
        operator.createTopic("app-orders", 6, Map.of("retention.ms", "-1"));
        operator.createTopic("app-payments", 3, Map.of());
        operator.createTopic(
                "app-events", 1, Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "500"));
        write(application, "app-events", ROWS);
    }

    private static AclBinding allow(ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:app", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    /** Changes that are acknowledged immediately before the loss. */
    private static Map<String, Object> changeAndDescribe(Clients operator, Clients application) throws Exception {
        try (Admin admin = operator.admin()) {
            admin.alterConsumerGroupOffsets(
                            "readers", Map.of(new TopicPartition("app-orders", 0), new OffsetAndMetadata(7)))
                    .all()
                    .get();
            ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "app"));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e8)))))
                    .all()
                    .get();
        }
        operator.createTopic("app-last", 1, Map.of("cleanup.policy", "delete", "retention.bytes", "123456789"));
        write(application, "app-last", 1);
        return describe(operator);
    }

    private static Map<String, Object> describe(Clients operator) throws Exception {
        try (Admin admin = operator.admin()) {
            Map<String, Object> state = new TreeMap<>();
            state.put("cluster", admin.describeCluster().clusterId().get());
            for (TopicListing topic : admin.listTopics().listings().get()) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
                state.put(
                        topic.name() + " " + topic.topicId(),
                        admin.describeConfigs(List.of(resource)).all().get());
            }
            state.put("users", admin.describeUserScramCredentials().all().get());
            state.put(
                    "acls",
                    Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
            state.put(
                    "quotas",
                    admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get());
            state.put(
                    "offsets",
                    admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get());
            return state;
        }
    }

    private static void write(Clients clients, String topic, int count) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, ("row " + i).getBytes(StandardCharsets.UTF_8))));
            }
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }
        }
    }

    private static int read(Clients clients, String topic) {
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return consumer.poll(Duration.ofSeconds(30)).count();
        }
    }

    /** @param otherDirectory if not empty, the name of a directory that replaces the node's own */
    private Command restore(Cluster cluster, Store s3, int id, String otherDirectory) throws Exception {
        Path config = cluster.propertiesFile(id);
        if (!otherDirectory.isEmpty()) {
            String moved = Files.readString(config)
                    .replace(
                            cluster.dataDirectory(id).toString(),
                            temp.resolve(otherDirectory).toString());
            config = Files.writeString(temp.resolve(otherDirectory + ".properties"), moved);
        }
        return Command.run(120, s3.credentials(), "freshet", "storage", "restore", "--config", config.toString());
    }

    private void awaitRows(Cluster cluster, Store s3, Map<String, String> user, int rows) throws Exception {
        Path client = Files.write(
                temp.resolve("client.properties"),
                user.entrySet().stream().map(Object::toString).toList());
        await().atMost(Duration.ofSeconds(90)).pollInSameThread().untilAsserted(() -> {
            Command verified = Command.run(
                    120,
                    s3.credentials(),
                    "freshet",
                    "table",
                    "verify",
                    "--topic",
                    "app-events",
                    "--http",
                    cluster.http(1),
                    "--bootstrap-server",
                    cluster.bootstrap(),
                    "--command-config",
                    client.toString());
            assertThat(verified.output()).as(verified.errors()).contains("Sound: " + rows + " rows");
        });
    }
}
