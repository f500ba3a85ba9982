// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.Clients;
import io.freshet.tests.DirectConnection;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** The brokers under test, whether of Freshet or of Kafka. Thread-safe. */
record Target(List<ServerProcess> brokers, Clients clients, Admin admin, Report report, Waits waits)
        implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    static Target of(List<ServerProcess> brokers, Report report) {
        Clients clients = new Clients(
                brokers.stream().map(ServerProcess::bootstrap).collect(Collectors.joining(",")),
                Map.of("enable.metrics.push", false));
        return new Target(brokers, clients, clients.admin(), report, new Waits());
    }

    DirectConnection connect(int index) throws IOException {
        return new DirectConnection(brokers.get(index % brokers.size()).bootstrap(), Duration.ofSeconds(30));
    }

    void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
        awaitLeaders(Workload.partitionsOf(topic, partitions));
    }

    void configure(ConfigResource.Type type, String name, Map<String, String> values) throws Exception {
        List<AlterConfigOp> changes = values.entrySet().stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), changes))
                .all()
                .get();
    }

    void awaitLeaders(List<TopicPartition> partitions) {
        Waits.Wait wait = waits.begin("ListOffsets of " + partitions.get(0).topic());
        try (wait) {
            await(TIMEOUT.multipliedBy(2))
                    .ignoreExceptions()
                    .until(() -> !endOffsets(partitions).isEmpty());
        }
    }

    Map<TopicPartition, Long> endOffsets(List<TopicPartition> partitions) throws Exception {
        Map<TopicPartition, OffsetSpec> latest =
                partitions.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** Starts a client that retries after any error, and counts as waiting until it succeeds. */
    void retry(Tasks tasks, String client, Tasks.Action action) {
        Waits.Wait wait = waits.begin(client);
        tasks.start(client, () -> {
            try (wait) {
                Set<Class<?>> seen = new HashSet<>();
                do {
                    try {
                        action.run();
                        return;
                    } catch (KafkaException | ExecutionException | TimeoutException | IOException e) {
                        if (seen.add(e.getClass())) {
                            System.out.println("  " + client + " retries after " + e);
                        }
                    }
                } while (tasks.pause(1000));
            }
        });
    }

    /** Fails as soon as a broker exits. */
    ConditionFactory await(Duration timeout) {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(timeout)
                .failFast("A broker has exited", () -> !isAlive());
    }

    /** Waits until a value is within its bound, and reports the last value. */
    void eventually(String name, Duration timeout, Callable<Long> value, long bound) throws Exception {
        try {
            report.atMost(name, await(timeout).until(value, last -> last <= bound), bound);
        } catch (ConditionTimeoutException e) {
            report.atMost(name, value.call(), bound);
        }
    }

    /** Reads the committed records of the partitions up to their current ends. */
    void read(List<TopicPartition> partitions, Consumer<ConsumerRecord<byte[], byte[]>> sink) throws TimeoutException {
        read(partitions, partition -> 0, sink);
    }

    /** @param resumeAt returns 0 for the start of the log */
    void read(
            List<TopicPartition> partitions,
            ToLongFunction<TopicPartition> resumeAt,
            Consumer<ConsumerRecord<byte[], byte[]>> sink)
            throws TimeoutException {
        long deadlineMs = Tasks.nowMs() + TIMEOUT.toMillis();
        try (var consumer = clients.consumer(Map.of("isolation.level", "read_committed", "max.poll.records", 50_000));
                Waits.Wait wait = waits.begin("consumer of " + partitions.get(0).topic())) {
            consumer.assign(partitions);
            partitions.stream()
                    .filter(each -> resumeAt.applyAsLong(each) > 0)
                    .forEach(each -> consumer.seek(each, resumeAt.applyAsLong(each)));
            Map<TopicPartition, Long> ends = new HashMap<>(isAlive() ? consumer.endOffsets(partitions) : Map.of());
            do {
                if (!isAlive() || Tasks.nowMs() > deadlineMs) {
                    throw new TimeoutException("Cannot read to the end of "
                            + ends.keySet().stream().limit(5).toList());
                }
                var records = consumer.poll(Duration.ofMillis(100));
                records.forEach(sink);
                if (!records.isEmpty()) {
                    waits.progress(wait);
                }
                ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
            } while (!ends.isEmpty());
        }
    }

    private boolean isAlive() {
        return brokers.stream().allMatch(ServerProcess::isAlive);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
