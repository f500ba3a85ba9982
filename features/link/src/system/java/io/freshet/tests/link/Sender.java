// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.checker.Step;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/** An idempotent producer for one topic. Used by one thread. */
interface Sender extends AutoCloseable {
    record Value(int partition, long value) {}

    /** Waits until all records are acknowledged, and returns the offsets; {@link Step#UNKNOWN} if the client reports none. */
    List<Long> send(List<Value> values) throws IOException, InterruptedException, ExecutionException;

    @Override
    void close();

    /** The Java client. */
    final class Java implements Sender {
        private final KafkaProducer<String, String> producer;
        private final String topic;

        Java(String bootstrap, String topic) {
            this(bootstrap, topic, Map.of());
        }

        Java(String bootstrap, String topic, Map<String, Object> security) {
            this.topic = topic;
            Map<String, Object> settings = new HashMap<>(security);
            settings.putAll(Map.of(
                    "bootstrap.servers", bootstrap,
                    "linger.ms", 0,
                    "batch.size", 100, // Several batches of a partition are in flight.
                    "max.block.ms", 240_000,
                    "delivery.timeout.ms", 240_000));
            producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        }

        @Override
        public List<Long> send(List<Value> values) throws InterruptedException, ExecutionException {
            List<Future<RecordMetadata>> responses = values.stream()
                    .map(each -> producer.send(
                            new ProducerRecord<>(topic, each.partition(), null, Long.toString(each.value()))))
                    .toList();
            List<Long> offsets = new ArrayList<>();
            for (Future<RecordMetadata> response : responses) {
                assertThat(response.get().hasOffset()).as("has an offset").isTrue();
                offsets.add(response.get().offset());
            }
            return offsets;
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    /** librdkafka, through Debian's python3-confluent-kafka. */
    final class Librdkafka implements Sender {
        private final Process process;
        private final Writer input;
        private final BufferedReader output;

        Librdkafka(String bootstrap, String topic) throws IOException {
            process = new ProcessBuilder("/usr/bin/python3", "clients/link_producer.py", bootstrap, topic)
                    .redirectError(ProcessBuilder.Redirect.appendTo(new java.io.File("target/link_producer.log")))
                    .start();
            input = process.outputWriter(StandardCharsets.UTF_8);
            output = process.inputReader(StandardCharsets.UTF_8);
        }

        @Override
        public List<Long> send(List<Value> values) throws IOException {
            input.write(values.stream()
                    .map(each -> each.partition() + ":" + each.value())
                    .collect(Collectors.joining(" ", "", "\n")));
            input.flush();
            String line = output.readLine();
            if (line == null) {
                throw new IOException("The producer has ended; see target/link_producer.log");
            }
            return Stream.of(line.split(" ")).map(Long::valueOf).toList();
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
