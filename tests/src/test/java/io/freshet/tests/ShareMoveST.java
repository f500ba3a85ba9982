// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.Cluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A partition moves while a share consumer holds one of its records. The brokers use the shipped logging configuration. */
@Timeout(600)
@Slow.Cluster
@LongRun
class ShareMoveST {
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";

    @Test
    void theRecordIsRedeliveredAndNoErrorIsLogged(@TempDir Path directory) throws Exception {
        try (Cluster cluster = Cluster.of(directory, 2)
                        .settings(Map.of("balance.enabled", "false"))
                        .start();
                Admin admin = new Clients(cluster.bootstrap()).admin();
                var producer = new Clients(cluster.bootstrap()).producer(Map.of());
                var beforeMove = consumer(cluster);
                var afterMove = consumer(cluster);
                var afterExpiry = consumer(cluster)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1)))))
                    .all()
                    .get();
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), List.of(earliest)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(TOPIC, "job".getBytes(StandardCharsets.UTF_8)))
                    .get();
            acquire(beforeMove);

            admin.alterPartitionReassignments(
                            Map.of(new TopicPartition(TOPIC, 0), Optional.of(new NewPartitionReassignment(List.of(2)))))
                    .all()
                    .get();
            acquire(afterMove);
            acquire(afterExpiry); // the former leader's lock is older, so it has expired too

            assertThat(cluster.log(1) + cluster.log(2))
                    .contains("Fenced a former leader")
                    .doesNotContain("Rejected an invalid share group state");
        }
    }

    private static KafkaShareConsumer<String, String> consumer(Cluster cluster) {
        return new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "group.id",
                        GROUP,
                        "share.acknowledgement.mode",
                        "explicit"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static void acquire(KafkaShareConsumer<String, String> consumer) {
        consumer.subscribe(List.of(TOPIC));
        assertThat(consumer.poll(Duration.ofMinutes(2)))
                .extracting(ConsumerRecord::value)
                .containsExactly("job");
    }
}
