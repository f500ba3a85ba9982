// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** Starts the clients that change topics. Each spreads a fixed number of operations over the duration of the load. */
record Writers(Plan plan, Target target, Tasks tasks) {
    private interface Operation {
        void run(int index) throws Exception;
    }

    void bulk(Plan.Bulk topic, Ledger ledger) {
        int threads = Math.min(topic.producers(), Plan.Bulk.MAX_THREADS);
        SplittableRandom seeds = new SplittableRandom(plan.seed());
        for (int thread = 0; thread < threads; thread++) {
            SplittableRandom random = seeds.split();
            int requests = (topic.requests() + thread) / threads;
            List<RawProducer> producers = Stream.generate(() -> new RawProducer(target, ledger))
                    .limit((topic.producers() + thread) / threads)
                    .toList();
            tasks.start("producer of " + topic.name(), () -> {
                try {
                    spread(
                            requests,
                            random,
                            index -> producers
                                    .get(
                                            index < producers.size()
                                                    ? index
                                                    : skewed(random, producers.size(), topic.skew()))
                                    .write(
                                            skewed(random, topic.partitions(), topic.skew()),
                                            topic.width(),
                                            topic.batches(),
                                            random));
                } finally {
                    producers.forEach(RawProducer::close);
                }
            });
        }
        tasks.start(
                "DeleteRecords",
                () -> spread(topic.deletions(), seeds, index -> deleteRecords(target, ledger, 5 * index)));
    }

    /** Deletes all acknowledged records of five partitions, as a thread of Kafka Streams does. */
    static void deleteRecords(Target target, Ledger ledger, int firstPartition) throws Exception {
        Map<TopicPartition, RecordsToDelete> offsets = new HashMap<>();
        for (int i = 0; i < 5; i++) {
            int partition = (firstPartition + i) % ledger.partitions.size();
            offsets.put(ledger.partitions.get(partition), RecordsToDelete.beforeOffset(ledger.deleteAll(partition)));
        }
        target.admin().deleteRecords(offsets).all().get();
    }

    void orders(Ledger ledger, int number) {
        Map<String, String> settings =
                new HashMap<>(Map.of("compression.type", plan.orders().batches().compression()));
        if (plan.orders().isTransactional()) {
            settings.put("transactional.id", "orders-" + number);
        }
        SplittableRandom random = new SplittableRandom(plan.seed() + number);
        tasks.start("producer of orders", () -> {
            try (var producer = target.clients().producer(settings)) {
                if (plan.orders().isTransactional()) {
                    producer.initTransactions();
                }
                spread(
                        plan.loadMs() / 1500,
                        random,
                        index -> target.waits()
                                .during("producer of orders", () -> order(producer, ledger, random, index % 3 == 1)));
            }
        });
    }

    private void order(KafkaProducer<byte[], byte[]> producer, Ledger ledger, SplittableRandom random, boolean aborts)
            throws Exception {
        Plan.Orders orders = plan.orders();
        if (orders.isTransactional()) {
            producer.beginTransaction();
        }
        Map<Future<RecordMetadata>, byte[]> sent = new HashMap<>();
        for (int i = 0; i < 3 * orders.batches().records(); i++) {
            byte[] value = Ledger.value(random, orders.batches().recordBytes());
            sent.put(
                    producer.send(
                            new ProducerRecord<>(ledger.topic, skewed(random, orders.partitions(), 2), null, value)),
                    value);
        }
        producer.flush();
        if (orders.isTransactional()) {
            if (aborts) {
                producer.abortTransaction();
                return;
            }
            producer.commitTransaction();
        }
        for (var record : sent.entrySet()) {
            RecordMetadata metadata = record.getKey().get();
            ledger.add(metadata.partition(), metadata.offset(), record.getValue());
        }
    }

    /** Each move takes one of the busier partitions of a topic to the next broker. */
    void moves(List<String> topics) {
        SplittableRandom random = new SplittableRandom(plan.seed());
        tasks.start(
                "reassignment",
                () -> spread(plan.servers().moves(), random, index -> {
                    String topic = topics.get(random.nextInt(topics.size()));
                    var partitions = target.admin()
                            .describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .values()
                            .iterator()
                            .next()
                            .partitions();
                    var partition = partitions.get(skewed(random, partitions.size(), 3));
                    int next =
                            partition.replicas().get(0).id() % target.brokers().size() + 1;
                    target.admin()
                            .alterPartitionReassignments(Map.of(
                                    new TopicPartition(topic, partition.partition()),
                                    Optional.of(new NewPartitionReassignment(List.of(next)))))
                            .all()
                            .get();
                }));
    }

    private void spread(int count, SplittableRandom random, Operation operation) throws Exception {
        long beginMs = Tasks.nowMs();
        for (int index = 0; index < count; index++) {
            long dueMs = beginMs + (long) ((index + random.nextDouble()) * plan.loadMs() / count);
            if (tasks.pause(dueMs - Tasks.nowMs())) {
                operation.run(index);
            }
        }
    }

    private static int skewed(SplittableRandom random, int count, int skew) {
        return (int) (count * Math.pow(random.nextDouble(), skew));
    }
}
