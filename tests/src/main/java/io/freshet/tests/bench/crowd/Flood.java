// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer with a quota that writes as fast as it can. With acks=0 it receives no responses, and therefore no throttle time. */
final class Flood implements Misbehavior {
    private static final String NAME = "flood";
    private static final double QUOTA_BYTES = 1 << 20;
    private static final int RECORD_BYTES = 1024;

    private final Admin admin;
    private final String topic = NAME + "-" + UUID.randomUUID();
    private final long beganNanos;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Thread writer = new Thread(this::write, NAME);

    private volatile boolean isClosed;

    /** Starts at once. */
    Flood(Properties client) throws ExecutionException, InterruptedException {
        admin = Admin.create(client);
        ClientQuotaEntity who = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, NAME));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        who, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", QUOTA_BYTES)))))
                .all()
                .get();
        Properties own = new Properties();
        own.putAll(client);
        own.putAll(Map.of("client.id", NAME, "acks", "0", "buffer.memory", "1048576"));
        producer = new KafkaProducer<>(own, new ByteArraySerializer(), new ByteArraySerializer());
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        beganNanos = System.nanoTime();
        writer.start();
    }

    private void write() {
        try {
            while (!isClosed) {
                producer.send(new ProducerRecord<>(topic, 0, null, new byte[RECORD_BYTES]));
            }
        } catch (KafkaException | IllegalStateException e) {
            if (!isClosed) {
                throw e;
            }
        }
    }

    @Override
    public String outcome() throws ExecutionException, InterruptedException {
        return String.format(
                Locale.ROOT,
                "it wrote the quota of %.1f s in %.1f s",
                quotaSeconds(),
                (System.nanoTime() - beganNanos) / 1e9);
    }

    /** What the server has taken so far, in seconds of the quota. */
    private double quotaSeconds() throws ExecutionException, InterruptedException {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset()
                * RECORD_BYTES
                / QUOTA_BYTES;
    }

    @Override
    public void close() {
        isClosed = true;
        producer.close(Duration.ZERO);
        admin.close();
    }
}
