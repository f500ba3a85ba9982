// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.link.Batches;
import io.freshet.tests.link.LinkCommandLine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link to two Apache Kafka brokers, of which the follower is in the rack of the broker that copies. */
@LongRun
@Slow.Link
@Slow.Zones
class RackAwareSourceST {
    private static final String TOPIC = "orders";
    private static final int RECORD_BYTES = 10_000;
    private static final int RECORDS = 100;

    @Test
    void copiesFromTheFollowerAndFromTheLeaderWhenTheFollowerFails(@TempDir Path directory) throws Exception {
        Map<String, String> settings =
                Map.of("broker.rack", "b", "link.secret", "the-secret-of-all-brokers", "metadata.mirror", "async");
        try (KafkaProcess leader = KafkaProcess.start(directory.resolve("kafka-1"), inRack("a"));
                KafkaProcess follower = leader.addBroker(directory.resolve("kafka-2"), 2, inRack("b"));
                EmbeddedCluster freshet = new EmbeddedCluster(directory.resolve("freshet"), 1, settings);
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", leader.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            eventually(() -> leader.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2)))))
                    .all()
                    .get());
            LinkCommandLine link = new LinkCommandLine(freshet.bootstrap());
            link.succeed("create", "--source", leader.bootstrap());
            link.succeed("add", "--topics", TOPIC);
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            awaitEnd(freshet, 1);

            write(producer);
            awaitEnd(freshet, 1 + RECORDS);
            assertThat(bytesOut(follower)).isGreaterThan(RECORDS * RECORD_BYTES);
            assertThat(bytesOut(leader)).isLessThan(RECORD_BYTES);

            follower.kill();
            write(producer);
            Batches.awaitEqual(leader.admin(), freshet.admin, TOPIC);
        }
    }

    private static Map<String, String> inRack(String rack) {
        return Map.of(
                "broker.rack",
                rack,
                "replica.selector.class",
                "org.apache.kafka.common.replica.RackAwareReplicaSelector");
    }

    private static void write(KafkaProducer<String, String> producer) {
        for (int i = 0; i < RECORDS; i++) {
            var unused = producer.send(new ProducerRecord<>(TOPIC, "x".repeat(RECORD_BYTES)));
        }
        producer.flush();
    }

    /** Does not read from the source, which would count in its metrics. */
    private static void awaitEnd(EmbeddedCluster freshet, long offset) {
        eventually(() -> assertThat(Batches.of(freshet.admin, TOPIC).get(0))
                .anyMatch(batch -> batch.lastOffset() == offset - 1));
    }

    /** The bytes of the topic that a node has sent to consumers, by its own metric. */
    @SuppressWarnings("BanJNDI") // The peer is a child process of the test.
    private static long bytesOut(KafkaProcess kafka) throws Exception {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(kafka.pid()));
        try (JMXConnector jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()))) {
            ObjectName name = new ObjectName("kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec,topic=" + TOPIC);
            MBeanServerConnection beans = jmx.getMBeanServerConnection();
            return beans.isRegistered(name) ? (Long) beans.getAttribute(name, "Count") : 0;
        } finally {
            jvm.detach();
        }
    }
}
