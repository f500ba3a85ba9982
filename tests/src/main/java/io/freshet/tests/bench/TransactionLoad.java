// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One producer that commits transaction after transaction. Used by one thread. */
final class TransactionLoad {
    private static final long MAX_MICROS = 60_000_000L;
    private static final int RECORD_BYTES = 100;

    private TransactionLoad() {}

    /**
     * Median times in ms of a produce outside of transactions, of {@code commitTransaction}, and of a whole transaction, and
     * transactions a second.
     *
     * @param records in each transaction
     */
    static Map<String, Double> run(String bootstrap, String topic, int records, Duration duration) throws Exception {
        Map<String, Double> results = new TreeMap<>();
        Histogram produced = new Histogram(MAX_MICROS, 3);
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("bootstrap.servers", bootstrap))) {
            // The s3 lane learns from each load how long waiting pays.
            for (long begin = System.nanoTime(); System.nanoTime() - begin < duration.toNanos() / 2; ) {
                producer.send(record(topic)).get();
            }
            for (long begin = System.nanoTime(); System.nanoTime() - begin < duration.toNanos() / 3; ) {
                long sentAt = System.nanoTime();
                producer.send(record(topic)).get();
                note(produced, sentAt);
            }
        }
        results.put("produce p50 ms", produced.getValueAtPercentile(50) / 1000.0);
        Histogram commits = new Histogram(MAX_MICROS, 3);
        Histogram wholes = new Histogram(MAX_MICROS, 3);
        try (KafkaProducer<byte[], byte[]> producer =
                producer(Map.of("bootstrap.servers", bootstrap, "transactional.id", topic))) {
            producer.initTransactions();
            for (int i = 0; i < 5; i++) {
                commit(producer, topic, records, new Histogram(MAX_MICROS, 3));
            }
            long begin = System.nanoTime();
            while (System.nanoTime() - begin < duration.toNanos()) {
                long beganAt = System.nanoTime();
                commit(producer, topic, records, commits);
                note(wholes, beganAt);
            }
            results.put("transactions/s", wholes.getTotalCount() / ((System.nanoTime() - begin) / 1e9));
        }
        results.put("commit p50 ms", commits.getValueAtPercentile(50) / 1000.0);
        results.put("whole p50 ms", wholes.getValueAtPercentile(50) / 1000.0);
        return results;
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<byte[], byte[]> record(String topic) {
        return new ProducerRecord<>(topic, 0, null, new byte[RECORD_BYTES]);
    }

    private static void commit(KafkaProducer<byte[], byte[]> producer, String topic, int records, Histogram commits) {
        producer.beginTransaction();
        for (int i = 0; i < records; i++) {
            producer.send(record(topic));
        }
        producer.flush();
        long requestedAt = System.nanoTime();
        producer.commitTransaction();
        note(commits, requestedAt);
    }

    private static void note(Histogram histogram, long sinceNanos) {
        histogram.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - sinceNanos) / 1000));
    }
}
