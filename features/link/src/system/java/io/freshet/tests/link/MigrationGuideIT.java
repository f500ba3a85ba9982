// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.SaslBrokers;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/guides/migrate-from-kafka.md} against Apache Kafka, with SASL and ACLs on both sides, other addresses and a short quiet period. */
class MigrationGuideIT {
    private static final int RECORDS = 20;
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    Path directory;

    private String page;
    private final String topic = "orders";
    private long end;

    @Test
    void aTopicIsCopiedSwitchedReturnedAndFinished() throws Exception {
        String kafka = "127.0.0.1:" + Ports.free();
        String freshet = "127.0.0.1:" + Ports.free();
        try (KafkaProcess source = KafkaProcess.start(directory.resolve("kafka"), secured(kafka, "user_link=secret"));
                EmbeddedCluster cluster =
                        new SaslBrokers(directory.resolve("freshet"), List.of(freshet), secured(freshet, "")).brokers) {
            source.admin()
                    .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                    .all()
                    .get();
            allow(source.admin(), "shop", ResourceType.TOPIC, topic, WRITE);
            allow(source.admin(), "shop", ResourceType.GROUP, "*", READ);
            allow(source.admin(), "admin", ResourceType.CLUSTER, "kafka-cluster", ALTER);
            allow(cluster.admin, "admin", ResourceType.CLUSTER, "kafka-cluster", ALTER);
            readPage(kafka, freshet);
            follow("Prepare the source");
            try (Sender direct = new Sender.Java(kafka, topic, as("shop"))) {
                write(direct);
            }
            commit(source.admin());

            follow("Create a link");
            follow("Copy topics");
            Batches.awaitEqual(source.admin(), cluster.admin, topic);
            await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> committed(cluster.admin) == end);

            // One producer throughout, so its sequence continues on each side.
            try (Sender moved = new Sender.Java(freshet, topic, as("shop"))) {
                write(moved);
                follow("Fence the source");
                Batches.awaitEqual(source.admin(), cluster.admin, topic);

                follow("Switch");
                await().until(() -> !mayWrite(kafka));
                write(moved);
                Batches.awaitEqual(source.admin(), cluster.admin, topic);
                commit(cluster.admin);

                follow("Return to the source");
                await().until(() -> mayWrite(kafka));
                assertThat(committed(source.admin())).isEqualTo(end);
                write(moved);
                Batches.awaitEqual(source.admin(), cluster.admin, topic);

                follow("Switch");
                commit(cluster.admin);
                follow("Finish");
                write(moved);
                assertThat(endOf(cluster.admin)).isEqualTo(end);
                assertThat(endOf(source.admin())).isEqualTo(end - RECORDS);
                assertThat(cluster.admin
                                .describeAcls(AclBindingFilter.ANY)
                                .values()
                                .get())
                        .extracting(acl ->
                                acl.entry().principal() + " " + acl.pattern().name())
                        .containsExactlyInAnyOrder("User:shop orders", "User:shop *", "User:admin kafka-cluster");
            }
        }
    }

    private boolean mayWrite(String bootstrap) throws Exception {
        Map<String, Object> settings = new HashMap<>(as("shop"));
        settings.put("bootstrap.servers", bootstrap);
        try (Admin shop = Admin.create(settings)) {
            return shop
                    .describeTopics(List.of(topic), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .allMatch(described -> described.authorizedOperations().contains(WRITE));
        }
    }

    private static Map<String, String> secured(String address, String moreUsers) {
        return Map.of(
                "listeners",
                "SASL://" + address,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl.plain.sasl.jaas.config",
                PLAIN + "user_admin=secret user_shop=secret " + moreUsers + ";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS");
    }

    private static Map<String, Object> as(String user) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=" + user + " password=secret;");
    }

    private static void allow(Admin side, String user, ResourceType type, String name, AclOperation... operations)
            throws Exception {
        List<AclBinding> acls = Stream.of(operations)
                .map(operation -> new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW)))
                .toList();
        side.createAcls(acls).all().get();
        await().until(() ->
                side.describeAcls(AclBindingFilter.ANY).values().get().containsAll(acls));
    }

    private void readPage(String source, String freshet) throws Exception {
        page = Files.readString(FreshetProcess.distribution().resolve("docs/guides/migrate-from-kafka.md"))
                .replace("kafka-1:9092", source)
                .replace("freshet-1:9092", freshet)
                .replace("'", "")
                .replaceAll("link (check|switch) old", "$0 --quiet-period 1s");
        for (var file : Map.of(
                        "source.properties", "link", "admin.properties", "admin", "kafka-admin.properties", "admin")
                .entrySet()) {
            page = page.replace(
                    " " + file.getKey(),
                    " "
                            + Files.write(
                                    directory.resolve(file.getKey()),
                                    as(file.getValue()).entrySet().stream()
                                            .map(Object::toString)
                                            .toList()));
        }
    }

    /** Runs the first block of commands below the heading. A failed check is retried, as the guide instructs. */
    private void follow(String heading) throws Exception {
        String section = page.split("\n## " + heading + "\n", 2)[1];
        for (String line :
                section.split("```sh\n", 2)[1].split("```", 2)[0].lines().toList()) {
            String script = line.substring("bin/".length(), line.indexOf(' '));
            String[] arguments = line.substring(line.indexOf(' ') + 1).split(" ", -1);
            if (!script.equals("freshet")) {
                assertThat(Command.run(120, Map.of(), script, arguments)).matches(result -> result.code() == 0);
            } else if (line.contains("link check")) {
                await(line).atMost(Duration.ofSeconds(60)).until(() -> MigrationST.run(arguments) == 0);
            } else {
                assertThat(MigrationST.run(arguments)).as(line).isZero();
            }
        }
    }

    private void write(Sender sender) throws Exception {
        List<Long> offsets = LongStream.range(end, end + RECORDS).boxed().toList();
        assertThat(sender.send(offsets.stream()
                        .map(value -> new Sender.Value(0, value))
                        .toList()))
                .isEqualTo(offsets);
        end += RECORDS;
    }

    private void commit(Admin side) throws Exception {
        side.alterConsumerGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(end)))
                .all()
                .get();
    }

    private long committed(Admin side) throws Exception {
        return side.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private long endOf(Admin side) throws Exception {
        return Batches.of(side, topic).values().stream()
                .mapToLong(batches -> batches.get(batches.size() - 1).lastOffset() + 1)
                .sum();
    }
}
