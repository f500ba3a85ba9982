// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.SendLoop;
import io.freshet.rpc.WireWriter;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that speak TLS with each other, and authenticate to the controllers, which hold the replicated WAL. */
class SecuredNodesIT {
    @Test
    void aTransactionOverAllBrokersIsCommitted(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory.resolve("keys"));
        Path keys = certificates.issue("node.p12", "CN=node", "dns:localhost,ip:127.0.0.1", -1, 365);
        Map<String, String> values = new HashMap<>();
        values.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:SASL_SSL");
        values.put("ssl.keystore.type", "PKCS12");
        values.put("ssl.keystore.location", keys.toString());
        values.put("ssl.keystore.password", Certificates.PASSWORD);
        values.put("ssl.truststore.type", "PEM");
        values.put("ssl.truststore.location", certificates.trusted().toString());
        values.put("sasl.mechanism.controller.protocol", "PLAIN");
        values.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
        values.put(
                "listener.name.controller.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\""
                        + " user_node=\"secret\" user_guest=\"secret\";");
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        values.put("super.users", "User:node;User:ANONYMOUS");
        values.put("wal.lanes", "express");
        values.put("wal.lane", "express");
        values.put("transaction.state.log.num.partitions", "3");
        Map<String, Object> client = Map.of(
                "security.protocol", "SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", certificates.trusted().toString());
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory.resolve("cluster"), 3, values, client)) {
            assertThat(callReplica(cluster, client, "guest").error()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
            assertThat(StandardCharsets.UTF_8
                            .decode(callReplica(cluster, client, "node").responseData())
                            .toString())
                    .contains("leads to node 1 of cluster");
            for (int broker = 1; broker <= 3; broker++) {
                cluster.createTopic("led-by-" + broker, 1, broker);
            }
            Map<String, Object> settings = new HashMap<>(client);
            settings.put("bootstrap.servers", cluster.bootstrap());
            settings.put("transactional.id", "over-all");
            settings.put("isolation.level", "read_committed");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                for (int broker = 1; broker <= 3; broker++) {
                    producer.send(new ProducerRecord<>("led-by-" + broker, "from " + broker));
                }
                producer.commitTransaction();
            }
            settings.remove("transactional.id");
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                List<TopicPartition> all = List.of(
                        new TopicPartition("led-by-1", 0),
                        new TopicPartition("led-by-2", 0),
                        new TopicPartition("led-by-3", 0));
                consumer.assign(all);
                consumer.seekToBeginning(all);
                Set<String> seen = new HashSet<>();
                long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
                while (seen.size() < 3 && System.nanoTime() < end) {
                    consumer.poll(Duration.ofMillis(500)).forEach(record -> seen.add(record.value()));
                }
                assertThat(seen).containsExactlyInAnyOrder("from 1", "from 2", "from 3");
            }
        }
    }

    /** Asks voter 1 for the status of another cluster's replica. */
    private static EnvelopeResponse callReplica(EmbeddedCluster cluster, Map<String, Object> tls, String user)
            throws Exception {
        Map<String, Object> client = new HashMap<>(tls);
        client.put("security.protocol", "SASL_SSL");
        client.put("sasl.mechanism", "PLAIN");
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + user
                        + " password=secret;");
        ConnectionSettings.Growing time = new ConnectionSettings.Growing(30_000, 30_000);
        try (SendLoop loop = new SendLoop(
                user,
                new ConnectionSettings(user, 1, 4096, -1, 30_000, 30_000, time, time, false),
                ClientUtils.createChannelBuilder(new AdminClientConfig(client), Time.SYSTEM, new LogContext()),
                Time.SYSTEM)) {
            return loop.send(
                            new Node(1, "localhost", cluster.cluster.node(1).controllerPort()),
                            EnvelopeProtocol.WAL_REPLICA.gather(List.of(new WireWriter()
                                    .writeByte(0)
                                    .writeString("other")
                                    .writeInt(1)
                                    .written())),
                            new SendLoop.Timeouts(30_000, 30_000),
                            response -> (EnvelopeResponse) response.responseBody(),
                            failure -> new IllegalStateException(failure.describe()))
                    .get();
        }
    }
}
