// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/** Three listeners copy a topic in transactions, each record once, while a broker is killed. */
@Expects("Node 2 exited")
class SpringST {
    @TempDir
    Path directory;

    @Test
    void eachRecordIsCopiedOnce() throws Exception {
        try (FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"))) {
            Topics topics = new Topics(brokers.bootstrap());
            topics.create("in", 3);
            topics.create("out", 3);
            var producers = new DefaultKafkaProducerFactory<>(
                    Map.of("bootstrap.servers", brokers.bootstrap()), new StringSerializer(), new StringSerializer());
            producers.setTransactionIdPrefix("copy-");
            var listeners = listeners(brokers.bootstrap(), producers);
            listeners.start();
            try (Numbers numbers = Numbers.writeTo(brokers.bootstrap(), "in")) {
                topics.awaitCount("out", 1_000);
                brokers.kill(2);
                numbers.awaitMore(1_000);
                topics.awaitValues("out", numbers.stop());
            } finally {
                listeners.stop();
                producers.destroy();
            }
        }
    }

    private static ConcurrentMessageListenerContainer<String, String> listeners(
            String bootstrap, DefaultKafkaProducerFactory<String, String> producers) {
        KafkaTemplate<String, String> template = new KafkaTemplate<>(producers);
        BatchMessageListener<String, String> copy =
                records -> records.forEach(one -> template.send("out", one.key(), one.value()));
        ContainerProperties properties = new ContainerProperties("in");
        properties.setGroupId("copy");
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        properties.setMessageListener(copy);
        var consumers = new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        var listeners = new ConcurrentMessageListenerContainer<String, String>(consumers, properties);
        listeners.setConcurrency(3);
        return listeners;
    }
}
