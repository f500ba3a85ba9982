// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.KafkaProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics, configurations, group offsets, ACLs and quotas follow Apache Kafka. */
@LongRun
@Slow.Link
class FollowingST {
    private static final String PREFIX = "follow" + Long.toHexString(System.nanoTime());

    private static KafkaProcess source;
    private static LinkedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = KafkaProcess.shared();
        cluster = new LinkedCluster(
                directory.resolve("freshet"),
                3,
                Map.of(
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:ANONYMOUS",
                        "group.initial.rebalance.delay.ms", "0",
                        "log.retention.ms", "3600000"));
        cluster.separateProducerIds();
        cluster.putLink(source, new Link.Selection(List.of(PREFIX + ".*"), List.of(PREFIX + ".*"), true, true));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        source.close();
    }

    @Test
    void followsPartitionsAndConfigurationsUntilTheSwitch() throws Exception {
        String topic = linkedTopic(2, Map.of("segment.ms", "700000"));
        assertThat(config(topic, "segment.ms")).isEqualTo("700000");
        assertThat(config(topic, "retention.ms")).isEqualTo("604800000");

        source.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(3)))
                .all()
                .get();
        setAtSource(topic, "retention.ms", "-1");
        eventually(() -> assertThat(config(topic, "retention.ms")).isEqualTo("-1"));
        eventually(() -> assertThat(partitions(topic)).isEqualTo(3));

        cluster.setPhase(topic, Phase.SWITCHED);
        setAtSource(topic, "retention.ms", "5000000");
        cluster.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(4)))
                .all()
                .get();
        awaitRound();
        write(cluster.bootstrap(), new TopicPartition(topic, 3), 2);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        assertThat(config(topic, "retention.ms")).isEqualTo("-1");

        cluster.setPhase(topic, Phase.FINISHED);
        eventually(() -> cluster.admin().deleteTopics(List.of(topic)).all().get());
        awaitRound();
        assertThat(cluster.admin().listTopics().names().get()).doesNotContain(topic);
    }

    @Test
    void leavesAnUnlinkedTopicOfTheSameNameAlone() throws Exception {
        String topic = PREFIX + "-taken";
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .all()
                .get();
        source.admin()
                .createTopics(List.of(new NewTopic(topic, 2, (short) 1)))
                .all()
                .get();

        awaitRound();

        assertThat(cluster.store().current().topic(topic)).isNull();
        assertThat(partitions(topic)).isEqualTo(1);
    }

    @Test
    void copiesARecreatedTopicOnlyAfterTheOldCopyIsDeleted() throws Exception {
        String topic = linkedTopic(1, Map.of());
        String firstId = entry(topic).sourceTopicId();
        source.admin().deleteTopics(List.of(topic)).all().get();
        source.admin()
                .createTopics(List.of(new NewTopic(topic, 4, (short) 1)))
                .all()
                .get();
        awaitRound();
        assertThat(partitions(topic)).isEqualTo(1);

        cluster.admin().deleteTopics(List.of(topic)).all().get();

        eventually(() -> assertThat(partitions(topic)).isEqualTo(4));
        assertThat(entry(topic).sourceTopicId()).isNotEqualTo(firstId);
    }

    @Test
    void followsOffsetsInBothDirections() throws Exception {
        TopicPartition partition = withRecords(10);
        String group = PREFIX + "-reset";

        for (long offset : List.of(4, 9, 2)) {
            commitAtSource(group, partition, offset);
            eventually(() -> assertThat(committed(group, partition)).isEqualTo(new OffsetAndMetadata(offset, "note")));
        }
    }

    @Test
    @Expects("Another client wrote to the source")
    void copiesOffsetsOnlyUpToAForeignWrite() throws Exception {
        TopicPartition partition = withRecords(3);
        String group = PREFIX + "-foreign";
        cluster.setPhase(partition.topic(), Phase.SWITCHED);
        write(cluster.bootstrap(), partition, 2);
        Batches.awaitEqual(source.admin(), cluster.admin(), partition.topic());
        commitAtSource(group, partition, 4);
        eventually(() -> assertThat(committed(group, partition).offset()).isEqualTo(4));

        write(source.bootstrap(), partition, 3);
        write(cluster.bootstrap(), partition, 5);
        commitAtSource(group, partition, 8);
        awaitRound();

        assertThat(committed(group, partition).offset()).isEqualTo(5);
        cluster.setPhase(partition.topic(), Phase.FINISHED); // or the next leader reports it during another test
    }

    @Test
    void aGroupContinuesExactlyWhereItStoppedAtTheSource() throws Exception {
        for (String kind : List.of("classic", "consumer", "assigned")) {
            moveGroup(kind);
        }
    }

    private static void moveGroup(String kind) throws Exception {
        TopicPartition partition = withRecords(10);
        String group = PREFIX + "-" + kind;
        commitAtSource(group, partition, 3);
        eventually(() -> assertThat(committed(group, partition).offset()).isEqualTo(3));
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                group,
                "group.protocol",
                kind.equals("consumer") ? kind : "classic");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            commitAtSource(group, partition, 7);

            if (kind.equals("assigned")) {
                consumer.assign(List.of(partition));
            } else {
                consumer.subscribe(List.of(partition.topic()));
            }

            assertThat(consumer.poll(Duration.ofSeconds(60)))
                    .as(kind)
                    .extracting(ConsumerRecord::offset)
                    .startsWith(7L);
        }
    }

    @Test
    void removesOnlyTheAclsThatItAdded() throws Exception {
        String topic = linkedTopic(1, Map.of());
        AclBinding own = acl(topic, PatternType.LITERAL, "User:local");
        AclBinding moved = acl(topic.substring(0, topic.length() - 1), PatternType.PREFIXED, "User:moved");
        List<AclBinding> atSource = List.of(moved);
        cluster.admin().createAcls(List.of(own)).all().get();

        source.admin().createAcls(atSource).all().get();
        eventually(() -> assertThat(acls()).containsExactlyInAnyOrder(own, moved));
        source.admin()
                .deleteAcls(atSource.stream().map(AclBinding::toFilter).toList())
                .all()
                .get();

        eventually(() -> assertThat(acls()).containsExactly(own));
    }

    @Test
    void followsQuotasThatWereNotSetHere() throws Exception {
        linkedTopic(1, Map.of());
        ClientQuotaEntity user = new ClientQuotaEntity(Map.of("user", PREFIX));
        setQuota(cluster.admin(), user, "consumer_byte_rate", 111.0);
        setQuota(source.admin(), user, "consumer_byte_rate", 222.0);

        for (double rate : List.of(1000.0, 2000.0)) {
            setQuota(source.admin(), user, "producer_byte_rate", rate);
            eventually(() -> assertThat(cluster.admin()
                            .describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get()
                            .get(user))
                    .isEqualTo(Map.of("consumer_byte_rate", 111.0, "producer_byte_rate", rate)));
        }
    }

    @Test
    void anotherBrokerTakesOver() throws Exception {
        cluster.brokers.stop(1);
        try {
            assertThat(partitions(linkedTopic(2, Map.of()))).isEqualTo(2);
        } finally {
            cluster.brokers.start(1);
        }
    }

    @Test
    void copiesNothingFromAnotherCluster() throws Exception {
        String topic = source.createTopic("foreign", 1, Map.of());
        LinkStore store = cluster.store();
        Link link = new Link(
                "foreign",
                source.bootstrap(),
                "another-id",
                "",
                new Link.Selection(List.of(topic), List.of(), false, false),
                0,
                0);
        assertThat(store.change(store.current()).put(link).commit().get()).isTrue();

        awaitRound();

        assertThat(store.current().topic(topic)).isNull();
    }

    @Test
    void consumersStartWhileTheSourceIsSilent() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            LinkStore store = cluster.store();
            Link link = new Link(
                    "silent",
                    "127.0.0.1:" + silent.getLocalPort(),
                    "id",
                    "",
                    new Link.Selection(List.of(), List.of("waiting"), false, false),
                    0,
                    0);
            LinkedTopic topic = LinkedTopic.copying("silent", link.name(), "", 0);
            assertThat(store.change(store.current())
                            .put(link)
                            .put(topic)
                            .commit()
                            .get())
                    .isTrue();
            TopicPartition partition = withRecords(1);
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers", cluster.bootstrap(), "group.id", "waiting", "auto.offset.reset", "earliest");

            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(partition.topic()));
                assertThat(consumer.poll(Duration.ofSeconds(30))).hasSize(1);
            }
            assertThat(store.change(store.current())
                            .remove(link)
                            .remove(topic)
                            .commit()
                            .get())
                    .isTrue();
        }
    }

    private static void setQuota(Admin admin, ClientQuotaEntity entity, String key, double value) throws Exception {
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }

    private static AclBinding acl(String topic, PatternType type, String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, type),
                new AccessControlEntry(principal, "*", AclOperation.ALTER, AclPermissionType.ALLOW));
    }

    private static Collection<AclBinding> acls() throws Exception {
        return cluster.admin().describeAcls(AclBindingFilter.ANY).values().get();
    }

    private static String linkedTopic(int partitions, Map<String, String> configs) throws Exception {
        String topic = source.createTopic(PREFIX, partitions, configs);
        eventually(() -> assertThat(partitions(topic)).isEqualTo(partitions));
        return topic;
    }

    /** Returns after a whole round that began after this call. */
    private static void awaitRound() throws Exception {
        linkedTopic(1, Map.of());
        linkedTopic(1, Map.of());
    }

    private static TopicPartition withRecords(int count) throws Exception {
        String topic = linkedTopic(1, Map.of());
        TopicPartition partition = new TopicPartition(topic, 0);
        write(source.bootstrap(), partition, count);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        return partition;
    }

    private static void write(String bootstrap, TopicPartition partition, int count) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, bootstrap))
                        .get();
            }
        }
    }

    private static void commitAtSource(String group, TopicPartition partition, long offset) throws Exception {
        source.admin()
                .alterConsumerGroupOffsets(
                        group, Map.of(partition, new OffsetAndMetadata(offset, Optional.of(0), "note")))
                .all()
                .get();
    }

    private static OffsetAndMetadata committed(String group, TopicPartition partition) throws Exception {
        return requireNonNull(cluster.admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition));
    }

    private static LinkedTopic entry(String topic) throws Exception {
        return requireNonNull(cluster.store().current().topic(topic));
    }

    private static int partitions(String topic) throws Exception {
        return requireNonNull(cluster.admin()
                        .describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()
                .size();
    }

    private static String config(String topic, String key) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return await().ignoreExceptions()
                .until(
                        () -> requireNonNull(cluster.admin()
                                        .describeConfigs(List.of(resource))
                                        .all()
                                        .get()
                                        .get(resource))
                                .get(key)
                                .value(),
                        Objects::nonNull);
    }

    private static void setAtSource(String topic, String key, String value) throws Exception {
        source.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(45))
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
