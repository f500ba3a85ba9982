// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java client in the matrix. {@link ClientProcess} describes the protocol. */
public final class JavaClient {
    private JavaClient() {}

    public static void main(String[] arguments) {
        String topic = arguments[1];
        Map<String, Object> settings =
                Map.of("bootstrap.servers", arguments[0], "group.id", topic, "auto.offset.reset", "earliest");
        Thread consuming = new Thread(() -> consume(settings, topic));
        consuming.setDaemon(true);
        consuming.start();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(number -> {
                        var unused = producer.send(
                                new ProducerRecord<>(topic, number, number),
                                (metadata, error) -> System.out.println(
                                        error == null ? "acked " + number : "failed " + number + " " + error));
                    });
        }
    }

    private static void consume(Map<String, Object> settings, String topic) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                try {
                    consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> System.out.println("read " + record.value()));
                } catch (KafkaException e) {
                    System.out.println("error " + e);
                }
            }
        }
    }
}
