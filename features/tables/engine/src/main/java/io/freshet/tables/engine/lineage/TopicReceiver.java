// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Writes events to a topic of this cluster, with the table's name as the key. */
final class TopicReceiver implements Receiver {
    private final String topic;
    private final Supplier<Map<String, Object>> clients;
    private final int timeoutMs;
    private @Nullable KafkaProducer<String, byte[]> producer;

    /** @param clients the current settings with which clients reach the cluster */
    TopicReceiver(String topic, Supplier<Map<String, Object>> clients, Duration timeout) {
        this.topic = topic;
        this.clients = clients;
        timeoutMs = Math.toIntExact(timeout.toMillis());
    }

    @Override
    public void send(String table, byte[] event) throws InterruptedException {
        try {
            producer().send(new ProducerRecord<>(topic, table, event)).get();
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (ExecutionException | KafkaException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof RecordTooLargeException) {
                throw new FreshetException(
                        ErrorKind.INVALID, "the event is too large; increase the topic's max.message.bytes", cause);
            }
            close(); // the brokers' addresses or credentials may have changed
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, cause.getMessage() + " Check that the topic exists", cause);
        }
    }

    private KafkaProducer<String, byte[]> producer() {
        if (producer == null) {
            Map<String, Object> settings = new HashMap<>(clients.get());
            settings.put(ProducerConfig.CLIENT_ID_CONFIG, "freshet-table-lineage");
            settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
            settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
            settings.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
            settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
            settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Outbox.MAX_BYTES);
            settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeoutMs);
            settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
            settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, timeoutMs);
            producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
        }
        return producer;
    }

    @Override
    public void close() {
        KafkaProducer<String, byte[]> open = producer;
        producer = null;
        if (open != null) {
            Thread.interrupted(); // an interrupted producer would not release its thread and sockets
            open.close(Duration.ZERO);
        }
    }

    @Override
    public String toString() {
        return "topic " + topic;
    }
}
