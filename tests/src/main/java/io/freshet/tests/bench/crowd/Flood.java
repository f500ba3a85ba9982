// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer with a quota that writes as fast as it can. With acks=0 it gets no answers, so it never hears that it is to pause. */
final class Flood implements AutoCloseable {
    private static final String NAME = "flood";
    private static final double QUOTA_BYTES = 1 << 20;
    private static final int RECORD_BYTES = 1024;

    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Thread writer = new Thread(this::write, NAME);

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
        writer.start();
    }

    private void write() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                producer.send(new ProducerRecord<>(NAME, 0, null, new byte[RECORD_BYTES]));
            }
        } catch (InterruptException closed) {
            // It has waited for room in its buffer.
        }
    }

    /** What the server has taken so far, in seconds of the quota. */
    double quotaSeconds() throws ExecutionException, InterruptedException {
        TopicPartition partition = new TopicPartition(NAME, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset()
                * RECORD_BYTES
                / QUOTA_BYTES;
    }

    @Override
    public void close() {
        writer.interrupt();
        producer.close(Duration.ZERO);
        admin.close();
    }
}
