// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.link.state.Link;
import io.freshet.link.state.Phase;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.KafkaProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients create, change and delete linked topics and their records. */
@LongRun
@Slow.Link
class TopicAdministrationST {
    private static KafkaProcess source;
    private static LinkedCluster cluster;
    private static LinkCommandLine link;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = KafkaProcess.start(
                directory.resolve("kafka"),
                Map.of("super.users", "User:nobody", "allow.everyone.if.no.acl.found", "true"));
        cluster = new LinkedCluster(
                directory.resolve("freshet"),
                2,
                Map.of(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true",
                        "super.users",
                        "User:ANONYMOUS",
                        "storage.upload.interval.ms",
                        "1000",
                        "log.retention.check.interval.ms",
                        "500",
                        "log.initial.task.delay.ms",
                        "0"));
        cluster.putLink(source, new Link.Selection(List.of("app-.*"), List.of(), false, false));
        link = new LinkCommandLine(cluster.bootstrap());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        source.close();
    }

    @Test
    void creatingATopicOfTheSourceYieldsItsCopy() throws Exception {
        String topic = source.createTopic("app", 3, Map.of());
        var results = cluster.admin()
                .createTopics(List.of(newTopic(topic), newTopic("app-new")))
                .values();
        assertThatThrownBy(requireNonNull(results.get(topic))::get).hasCauseInstanceOf(TopicExistsException.class);
        requireNonNull(results.get("app-new")).get();
        assertThat(autoCreatedPartitions(topic)).isEqualTo(3);
    }

    @Test
    void automaticCreationYieldsTheCopyAlsoAfterItsDeletion() throws Exception {
        String topic = source.createTopic("app", 3, Map.of());
        assertThat(autoCreatedPartitions(topic)).isEqualTo(3);
        eventually(() -> deleteTopic(topic));
        assertThat(autoCreatedPartitions(topic)).isEqualTo(3);
        assertThat(autoCreatedPartitions("app-automatic")).isEqualTo(1);
    }

    @Test
    void aSelectedNameWaitsForAnUnavailableSource() throws Exception {
        copied();
        source.kill();
        try {
            assertThatThrownBy(() -> create("app-later"))
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("freshet link exclude");
            create("unselected");
        } finally {
            source.start();
        }
        eventually(() -> create("app-later"));
    }

    @Test
    void partitionsAndConfigurationsChangeHereOnlyAfterTheSwitch() throws Exception {
        String topic = copied();
        var more = Map.of(topic, NewPartitions.increaseTo(2));
        assertThatThrownBy(cluster.admin().createPartitions(more).all()::get)
                .hasMessageContaining("Add the partitions in the source cluster");
        assertThatThrownBy(() -> set(topic, "retention.ms", "-1"))
                .hasMessageContaining("Change retention.ms in the source cluster");
        set(topic, "cleanup.policy", "delete");
        set(topic, "local.retention.ms", "1000");

        switchOver(topic);
        cluster.admin().createPartitions(more).all().get();
        set(topic, "retention.ms", "-1");
    }

    @Test
    void aSwitchedTopicIsDeletedOnlyAfterItIsFinished() throws Exception {
        String topic = copied();
        switchOver(topic);
        assertThatThrownBy(() -> deleteTopic(topic)).hasMessageContaining("freshet link finish");
        cluster.setPhase(topic, Phase.FINISHED);
        eventually(() -> deleteTopic(topic));
        link.awaitStatus(topic + ": The topic was deleted here");
        create(topic);
    }

    @Test
    void deleteRecordsReachesTheSourceButRetentionDoesNot() throws Exception {
        String topic = copied();
        assertThat(purge(topic, 4)).isEqualTo(4);
        assertThat(startOffset(source.admin(), topic)).isEqualTo(4);
        assertThatThrownBy(() -> purge(topic, 11)).hasCauseInstanceOf(OffsetOutOfRangeException.class);
        writeTen(cluster.bootstrap(), topic);
        assertThat(purge(topic, -1)).isEqualTo(20);

        switchOver(topic);
        assertThat(purge(topic, -1)).isEqualTo(30);
        eventually(() -> assertThat(startOffset(source.admin(), topic)).isEqualTo(30));

        writeTen(cluster.bootstrap(), topic);
        set(topic, "retention.ms", "1");
        eventually(() -> assertThat(startOffset(cluster.admin(), topic)).isEqualTo(40));
        assertThat(purge(topic, 31)).isEqualTo(40);
        eventually(() -> assertThat(startOffset(source.admin(), topic)).isEqualTo(31));
    }

    @Test
    void aMissingDeletePermissionIsReportedAndRetriedAfterTheSwitch() throws Exception {
        String topic = copied();
        AclBinding denial = acl(topic, AclOperation.DELETE, AclPermissionType.DENY);
        source.admin()
                .createAcls(List.of(acl(topic, AclOperation.ALL, AclPermissionType.ALLOW), denial))
                .all()
                .get();
        eventually(() -> assertThat(
                        source.admin().describeAcls(denial.toFilter()).values().get())
                .hasSize(1));
        assertThatThrownBy(() -> purge(topic, 5)).hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(startOffset(cluster.admin(), topic)).isZero();

        link.succeed("switch", "--topics", topic, "--quiet-period", "1s", "--accept", "fence");
        writeTen(cluster.bootstrap(), topic);
        assertThat(purge(topic, 15)).isEqualTo(15);
        link.awaitStatus("Grant the link's user Delete");
        source.admin().deleteAcls(List.of(denial.toFilter())).all().get();
        eventually(() -> assertThat(startOffset(source.admin(), topic)).isEqualTo(15));
    }

    @Test
    @Expects("Another client wrote to the source")
    void recordsThatOnlyTheSourceHasAreNotDeleted() throws Exception {
        String topic = copied();
        switchOver(topic);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        writeTen(source.bootstrap(), topic);
        link.awaitStatus("The source ends at offset");
        writeTen(cluster.bootstrap(), topic);
        assertThat(purge(topic, 30)).isEqualTo(30);
        assertThat(startOffset(source.admin(), topic)).isZero();
        cluster.setPhase(topic, Phase.FINISHED); // or the next leader reports it during another test
    }

    @Test
    void recordsOfARecreatedTopicAreNotDeleted() throws Exception {
        String topic = copied();
        source.admin().deleteTopics(List.of(topic)).all().get();
        source.admin().createTopics(List.of(newTopic(topic))).all().get();
        writeTen(source.bootstrap(), topic);
        assertThatThrownBy(() -> purge(topic, 5)).hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(startOffset(source.admin(), topic)).isZero();
    }

    private static String copied() throws Exception {
        String topic = source.createTopic("app", 1, Map.of());
        writeTen(source.bootstrap(), topic);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        return topic;
    }

    /** Also writes ten records. */
    private static void switchOver(String topic) throws Exception {
        link.succeed("switch", "--topics", topic, "--quiet-period", "1s");
        writeTen(cluster.bootstrap(), topic);
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "enable.idempotence", false),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void writeTen(String bootstrap, String topic) throws Exception {
        try (var producer = producer(bootstrap)) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(topic, 0, "key", "value")).get();
            }
        }
    }

    private static int autoCreatedPartitions(String topic) {
        try (var producer = producer(cluster.bootstrap())) {
            return producer.partitionsFor(topic).size();
        }
    }

    private static NewTopic newTopic(String name) {
        return new NewTopic(name, 1, (short) 1);
    }

    private static void create(String topic) throws Exception {
        cluster.admin().createTopics(List.of(newTopic(topic))).all().get();
    }

    private static void deleteTopic(String topic) throws Exception {
        cluster.admin().deleteTopics(List.of(topic)).all().get();
    }

    private static void set(String topic, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    private static long purge(String topic, long offset) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        var result = cluster.admin().deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)));
        return requireNonNull(result.lowWatermarks().get(partition)).get().lowWatermark();
    }

    private static long startOffset(Admin admin, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static AclBinding acl(String topic, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, permission));
    }
}
