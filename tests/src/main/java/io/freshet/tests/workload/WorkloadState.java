// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.HistoryWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** What all clients of a topic share: the cluster, the topic, the history, the next values. Safe for use by many threads. */
final class WorkloadState {
    /** Values of one partition never reach into the next one's. */
    private static final int VALUE_BITS = 40;

    private static final int MAX_PROBLEMS = 20;
    static final String TRANSACTIONS_SUFFIX = "-transactions";

    private final WorkloadOptions options;
    private final List<TopicPartition> partitions;
    private final AtomicInteger producers = new AtomicInteger();
    private final AtomicInteger consumers = new AtomicInteger();
    private final HistoryWriter history;
    private final AtomicLongArray nextValue;
    private final AtomicLongArray ends;
    private final boolean isTransactional;
    private final AtomicInteger nextProcess;
    private final Map<String, AtomicLong> errors;
    private final Set<String> problems;
    private volatile boolean isStopping;
    private volatile boolean isAborted;

    WorkloadState(WorkloadOptions options, HistoryWriter history) {
        this(options, options.partitions, history, null);
    }

    private WorkloadState(
            WorkloadOptions options,
            List<TopicPartition> partitions,
            HistoryWriter history,
            @Nullable WorkloadState first) {
        this.options = options;
        this.partitions = partitions;
        this.history = history;
        this.nextValue = new AtomicLongArray(partitions.size());
        this.ends = new AtomicLongArray(partitions.size());
        this.isTransactional = first != null || (options.isSteady && options.transactors > 0);
        this.nextProcess = first == null ? new AtomicInteger() : first.nextProcess;
        this.errors = first == null ? new ConcurrentHashMap<>() : first.errors;
        this.problems = first == null ? new ConcurrentSkipListSet<>() : first.problems;
    }

    /** Of a second topic in the same run, whose records are all written in transactions. */
    WorkloadState withTransactions() {
        return new WorkloadState(
                options, Workload.partitionsOf(topic() + TRANSACTIONS_SUFFIX, partitions()), history, this);
    }

    Map<String, Object> connection() {
        return options.connection;
    }

    boolean isSteady() {
        return options.isSteady;
    }

    boolean isTransactional() {
        return isTransactional;
    }

    /** The topic of the first partition. Only producers and probes support several topics. */
    String topic() {
        return partition(0).topic();
    }

    int partitions() {
        return partitions.size();
    }

    HistoryWriter history() {
        return history;
    }

    TopicPartition partition(int number) {
        return partitions.get(number);
    }

    ProducerRecord<byte[], byte[]> record(int number, byte[] value) {
        return new ProducerRecord<>(partition(number).topic(), partition(number).partition(), null, value);
    }

    /** The number of values that have been sent. */
    long values() {
        return IntStream.range(0, partitions()).mapToLong(nextValue::get).sum();
    }

    long newValue(int partition) {
        return ((long) partition << VALUE_BITS) | nextValue.getAndIncrement(partition);
    }

    int newProcess() {
        return nextProcess.getAndIncrement();
    }

    /** Each partition has at least {@code end} records. */
    void acknowledged(int partition, long end) {
        ends.accumulateAndGet(partition, end, Math::max);
    }

    /** A steady workload does not wait for acknowledged records beyond the end of the log. The checker reports them. */
    void endsAt(int partition, long end) {
        ends.updateAndGet(partition, acknowledged -> isSteady() ? end : Math.max(acknowledged, end));
    }

    /** One past the highest acknowledged offset. */
    long end(int partition) {
        return ends.get(partition);
    }

    void failed(String who, Throwable error) {
        Throwable cause = error instanceof java.util.concurrent.ExecutionException && error.getCause() != null
                ? error.getCause()
                : error;
        errors.computeIfAbsent(who + ": " + cause.getClass().getSimpleName(), any -> new AtomicLong())
                .incrementAndGet();
    }

    /** Who met which errors how often. */
    Map<String, Long> errors() {
        Map<String, Long> counts = new TreeMap<>();
        errors.forEach((what, count) -> counts.put(what, count.get()));
        return counts;
    }

    /** Records a failure that the history does not show. */
    void problem(String description) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(description);
        }
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    boolean isAborted() {
        return isAborted;
    }

    void abort() {
        isAborted = true;
        stop();
    }

    boolean isStopping() {
        return isStopping;
    }

    void stop() {
        isStopping = true;
    }

    KafkaProducer<byte[], byte[]> producer(Map<String, ?> settings) {
        Map<String, Object> all = common();
        all.put("acks", "all");
        all.put("buffer.memory", "4194304");
        all.putAll(zone("producer", producers.getAndIncrement(), false));
        all.putAll(settings);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> settings) {
        Map<String, Object> all = common();
        all.put("auto.offset.reset", "earliest");
        all.put("enable.auto.commit", "false");
        all.put("request.timeout.ms", "5000");
        all.put("default.api.timeout.ms", "10000");
        all.put("fetch.max.wait.ms", "200");
        all.put("isolation.level", isTransactional ? "read_committed" : "read_uncommitted");
        int number = consumers.getAndIncrement();
        all.putAll(zone("consumer", number, number % 5 < 2));
        all.putAll(settings);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Clients take the zones in turn, and declare theirs by {@code client.rack} or by a mark in {@code client.id}. */
    private Map<String, String> zone(String role, int number, boolean isByRack) {
        if (options.zones.isEmpty()) {
            return Map.of();
        }
        String zone = options.zones.get(number % options.zones.size());
        return isByRack
                ? Map.of("client.rack", zone)
                : Map.of("client.id", topic() + "-" + role + "-" + number + ",freshet_az=" + zone);
    }

    private Map<String, Object> common() {
        Map<String, Object> all = new HashMap<>(connection());
        all.putAll(Map.of(
                "reconnect.backoff.ms", "20", "reconnect.backoff.max.ms", "200", "metadata.max.age.ms", "10000"));
        return all;
    }
}
