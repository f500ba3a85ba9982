// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's clients against a server with an authorizer. Without authentication everybody is User:ANONYMOUS. */
@Timeout(180)
class AclsIT {
    private static final Map<String, String> AUTHORIZER =
            Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    private static final Map<String, String> OPEN_AT_FIRST = Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found",
            "true");

    @TempDir
    Path data;

    @Test
    void holdsFromTheFirstRequestAfterARestart() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), OPEN_AT_FIRST);
                Admin admin = admin(server)) {
            get(admin.createTopics(Stream.of("sales-eu", "sales-us", "wages")
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all());
            produce(server, "sales-eu");
            get(admin.createAcls(List.of(
                            allow(ResourceType.TOPIC, "sales-", PatternType.PREFIXED, AclOperation.READ),
                            deny("sales-us"),
                            allow(ResourceType.GROUP, "*", PatternType.LITERAL, AclOperation.READ)))
                    .all());
            assertThatThrownBy(() -> produce(server, "sales-eu"))
                    .as("an ACL holds as soon as it is acknowledged, and what it does not allow is refused")
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), AUTHORIZER);
                Admin admin = admin(server)) {
            assertThat(get(admin.listTopics().names())).containsExactly("sales-eu");
            assertThat(get(admin.describeTopics(
                                            List.of("sales-eu"),
                                            new DescribeTopicsOptions().includeAuthorizedOperations(true))
                                    .allTopicNames())
                            .get("sales-eu")
                            .authorizedOperations())
                    .containsExactlyInAnyOrder(AclOperation.READ, AclOperation.DESCRIBE);
            assertThatThrownBy(() -> get(admin.describeTopics(List.of("absent")).allTopicNames()))
                    .as("whether a topic exists is not told")
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(
                            () -> get(admin.describeAcls(AclBindingFilter.ANY).values()))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThat(consume(server, "sales-eu").count()).isEqualTo(1);
            assertThatThrownBy(() -> consume(server, "wages")).isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void listsAndDeletesAclsForThoseWhoMay() throws Exception {
        AclBinding first = allow(ResourceType.TOPIC, "a", PatternType.LITERAL, AclOperation.WRITE);
        AclBinding second = allow(ResourceType.TOPIC, "b", PatternType.LITERAL, AclOperation.WRITE);
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), OPEN_AT_FIRST);
                Admin admin = admin(server)) {
            get(admin.createAcls(List.of(first, second)).all());
            assertThat(get(admin.describeAcls(AclBindingFilter.ANY).values())).containsExactlyInAnyOrder(first, second);
            assertThat(get(admin.deleteAcls(List.of(first.toFilter())).all())).containsExactly(first);
            assertThat(get(admin.describeAcls(AclBindingFilter.ANY).values())).containsExactly(second);
        }
    }

    @Test
    void rejectsAclsThatNobodyWouldLookAt() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), Map.of());
                Admin admin = admin(server)) {
            assertThatThrownBy(() -> get(admin.createAcls(List.of(deny("t"))).all()))
                    .hasCauseInstanceOf(SecurityDisabledException.class);
            assertThatThrownBy(
                            () -> get(admin.describeAcls(AclBindingFilter.ANY).values()))
                    .hasCauseInstanceOf(SecurityDisabledException.class);
        }
    }

    @Test
    void keepsGroupsFromThoseWhoMayNotReadThem() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), AUTHORIZER)) {
            assertThatThrownBy(() -> consume(server, "t"))
                    .isInstanceOfAny(GroupAuthorizationException.class, TopicAuthorizationException.class);
        }
    }

    @Test
    void holdsOnEveryBrokerOnceItIsCommitted() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(data, 2, OPEN_AT_FIRST);
                KafkaProducer<String, String> producer = producer(brokers.bootstrap())) {
            brokers.createTopic("one", 1, 1);
            brokers.createTopic("two", 1, 2);
            get(producer.send(new ProducerRecord<>("one", "v")));
            get(producer.send(new ProducerRecord<>("two", "v")));
            get(brokers.admin.createAcls(List.of(deny("one"), deny("two"))).all());
            for (String topic : List.of("one", "two")) {
                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> assertThatThrownBy(
                                        () -> get(producer.send(new ProducerRecord<>(topic, "v"))))
                                .hasCauseInstanceOf(TopicAuthorizationException.class));
            }
        }
    }

    @Test
    void aMembersPatternMeansOnlyTopicsThatItMaySee() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), OPEN_AT_FIRST);
                Admin admin = admin(server)) {
            get(admin.createTopics(Stream.of("sales-eu", "sales-us")
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all());
            get(admin.createAcls(List.of(deny("sales-us"))).all());
            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", server.bootstrap(), "group.id", "g", "group.protocol", "consumer"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.subscribe(new SubscriptionPattern("sales-.*"));
                await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                    consumer.poll(Duration.ofMillis(200));
                    assertThat(consumer.assignment()).containsExactly(new TopicPartition("sales-eu", 0));
                });
            }
        }
    }

    private static AclBinding allow(ResourceType type, String name, PatternType pattern, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
    }

    private static AclBinding deny(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY));
    }

    private static Admin admin(EmbeddedServer server) {
        return Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static void produce(EmbeddedServer server, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = producer(server.bootstrap())) {
            get(producer.send(new ProducerRecord<>(topic, "v")));
        }
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "enable.idempotence", "false"),
                new StringSerializer(),
                new StringSerializer());
    }

    private static ConsumerRecords<String, String> consume(EmbeddedServer server, String topic) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", server.bootstrap(), "group.id", "g", "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            ConsumerRecords<String, String> records = ConsumerRecords.empty();
            for (int i = 0; i < 60 && records.isEmpty(); i++) {
                records = consumer.poll(Duration.ofMillis(500));
            }
            return records;
        }
    }
}
