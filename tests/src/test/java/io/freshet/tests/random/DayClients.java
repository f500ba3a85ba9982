// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.workload.Workload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * Java clients with default timeouts: a producer, a consumer without a group, and one group for each partition of the offsets topic.
 * Controlled by one thread.
 */
final class DayClients implements AutoCloseable {
    private static final String TOPIC = "day";
    private static final int RECORD_BYTES = 1000;
    private static final int INTERVAL_MS = 200;
    private static final Duration POLL = Duration.ofMillis(INTERVAL_MS);
    private static final Duration VERIFICATION = Duration.ofSeconds(30);

    enum Service {
        WRITES,
        READS,
        COMMITS
    }

    private record Stored(int partition, long offset, long number) {
        static Stored of(ConsumerRecord<byte[], byte[]> record) {
            return new Stored(
                    record.partition(),
                    record.offset(),
                    ByteBuffer.wrap(record.value()).getLong());
        }
    }

    private final String bootstrap;
    private final Report report;
    private final Tasks tasks;
    private final Admin admin;
    private final List<TopicPartition> partitions;
    private final Map<Service, List<NavigableSet<Long>>> successMs = new EnumMap<>(Service.class);
    private final Set<Stored> acknowledgedOrRead = ConcurrentHashMap.newKeySet();
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new ConcurrentHashMap<>();

    /**
     * Whether a partition's next record waits for the previous one. If a batch is in flight to a frozen broker and the next one goes to the
     * new leader, the Java producer stops sending to all partitions of that leader. On both systems, the pauses would then only show how
     * many partitions the new leader happens to have.
     */
    private final boolean awaitsEachRecord;

    DayClients(DayPlan plan, String bootstrap, Report report) {
        this.bootstrap = bootstrap;
        this.report = report;
        awaitsEachRecord = plan.refreshesDuringFreeze();
        tasks = new Tasks(report);
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        partitions = Workload.partitionsOf(TOPIC, plan.replicas().size());
        for (Service service : Service.values()) {
            successMs.put(
                    service,
                    Stream.<NavigableSet<Long>>generate(ConcurrentSkipListSet::new)
                            .limit(service == Service.COMMITS ? plan.brokers() : partitions.size())
                            .toList());
        }
    }

    /** Creates the topic, and waits until all clients are served. */
    void start(List<List<Integer>> replicas) throws Exception {
        int brokers = rows(Service.COMMITS).size();
        Awaitility.await("the brokers")
                .atMost(Target.TIMEOUT)
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size() == brokers);
        admin.createTopics(List.of(new NewTopic(
                        TOPIC,
                        IntStream.range(0, replicas.size()).boxed().collect(Collectors.toMap(i -> i, replicas::get)))))
                .all()
                .get();
        tasks.start("producer", this::produce);
        tasks.start("consumer", this::read);
        for (int i = 0; i < brokers; i++) {
            String group = Character.toString('a' + i); // consecutive hash codes select different coordinators
            int row = i;
            tasks.start("group", () -> commit(group, row));
        }
        Awaitility.await("the clients").atMost(Target.TIMEOUT).until(this::areServed);
    }

    private List<NavigableSet<Long>> rows(Service service) {
        return Objects.requireNonNull(successMs.get(service));
    }

    private void produce() throws InterruptedException {
        var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        Set<TopicPartition> inFlight = ConcurrentHashMap.newKeySet();
        try {
            for (long next = 0; tasks.pause(INTERVAL_MS); next++) {
                long number = next;
                byte[] value = ByteBuffer.allocate(RECORD_BYTES).putLong(number).array();
                for (TopicPartition partition : partitions) {
                    if (!inFlight.add(partition) && awaitsEachRecord) {
                        continue;
                    }
                    producer.send(new ProducerRecord<>(TOPIC, partition.partition(), null, value), (result, error) -> {
                        inFlight.remove(partition);
                        if (error == null) {
                            acknowledgedOrRead.add(new Stored(result.partition(), result.offset(), number));
                            rows(Service.WRITES).get(result.partition()).add(Tasks.nowMs());
                        } else if (!(error instanceof RetriableException) && !tasks.isClosed()) {
                            report.error("producer", error);
                        }
                    });
                }
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** While a partition gets no new records, this rereads its last one, so that reads are measured independently of writes. */
    private void read() {
        KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of());
        try {
            consumer.assign(partitions);
            Map<TopicPartition, Long> lastOffsets = new HashMap<>();
            while (!tasks.isClosed()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    acknowledgedOrRead.add(Stored.of(record));
                    rows(Service.READS).get(record.partition()).add(Tasks.nowMs());
                    lastOffsets.put(partitions.get(record.partition()), record.offset());
                }
                for (TopicPartition partition : List.copyOf(lastOffsets.keySet())) {
                    if (Tasks.nowMs()
                                    - rows(Service.READS)
                                            .get(partition.partition())
                                            .last()
                            > 2 * INTERVAL_MS) {
                        consumer.seek(partition, Objects.requireNonNull(lastOffsets.remove(partition)));
                    }
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void commit(String group, int row) throws InterruptedException {
        KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("group.id", group));
        try {
            consumer.subscribe(List.of(TOPIC));
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            while (tasks.pause(INTERVAL_MS)) {
                try {
                    consumer.poll(Duration.ofMillis(50))
                            .nextOffsets()
                            .forEach((partition, next) ->
                                    offsets.merge(partition, next, (a, b) -> a.offset() > b.offset() ? a : b));
                    if (!offsets.isEmpty()) {
                        consumer.commitSync(offsets);
                        committed.put(group, Map.copyOf(offsets));
                        rows(Service.COMMITS).get(row).add(Tasks.nowMs());
                    }
                } catch (RetriableException | CommitFailedException | RebalanceInProgressException e) {
                    // This shows as a pause. The next poll rejoins the group.
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Whether all partitions and groups were served in each of the last two seconds. */
    boolean areServed() {
        long nowMs = Tasks.nowMs();
        return successMs.values().stream()
                .flatMap(List::stream)
                .allMatch(row -> row.higher(nowMs - 1000) != null
                        && !row.subSet(nowMs - 2000, nowMs - 1000).isEmpty());
    }

    /** The pauses from {@code beginMs} until now. */
    Map<Service, Pauses> pauses(long beginMs) {
        long endMs = Tasks.nowMs() - Pauses.TICK_MS;
        Map<Service, Pauses> pauses = new EnumMap<>(Service.class);
        successMs.forEach((service, rows) -> pauses.put(
                service,
                new Pauses(rows.stream()
                        .map(row -> LongStream.iterate(beginMs, ms -> ms < endMs, ms -> ms + Pauses.TICK_MS)
                                .mapToObj(ms ->
                                        row.subSet(ms, ms + Pauses.TICK_MS).isEmpty() ? "#" : ".")
                                .collect(Collectors.joining()))
                        .toList())));
        return pauses;
    }

    /** Stops the clients, and compares what they saw with what a new consumer reads. */
    void verify() throws Exception {
        tasks.close();
        List<Stored> log = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("fetch.max.wait.ms", 20))) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, VERIFICATION);
            Awaitility.await("the final read")
                    .atMost(VERIFICATION)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(POLL).forEach(record -> log.add(Stored.of(record)));
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        Map<Integer, Long> lastNumbers = new HashMap<>();
        long misplaced = 0;
        for (Stored record : log) {
            misplaced +=
                    record.number <= Objects.requireNonNullElse(lastNumbers.put(record.partition, record.number), -1L)
                            ? 1
                            : 0;
            acknowledgedOrRead.remove(record);
        }
        long lostCommits = 0;
        for (var group : committed.entrySet()) {
            Map<TopicPartition, OffsetAndMetadata> stored = admin.listConsumerGroupOffsets(group.getKey())
                    .partitionsToOffsetAndMetadata()
                    .get(VERIFICATION.toSeconds(), TimeUnit.SECONDS);
            lostCommits += group.getValue().entrySet().stream()
                    .filter(offset -> stored.getOrDefault(offset.getKey(), new OffsetAndMetadata(0))
                                    .offset()
                            < offset.getValue().offset())
                    .count();
        }
        report.atMost("lost records that were acknowledged or read", acknowledgedOrRead.size(), 0);
        report.atMost("duplicated or reordered records", misplaced, 0);
        report.atMost("lost offset commits", lostCommits, 0);
        report.outcome(log.size() + " records");
    }

    @Override
    public void close() {
        tasks.close();
        admin.close(Duration.ZERO);
    }
}
