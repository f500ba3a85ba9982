// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.tests.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** The records and group offsets that a cluster without writers must have. Controlled by one thread. */
final class Contents {
    private final List<Ledger> ledgers;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
    private final Map<TopicPartition, Long> endOffsets;
    private final List<LostRecords> lost = new ArrayList<>();

    Contents(Target target, List<Ledger> ledgers) throws Exception {
        this.ledgers = new ArrayList<>(ledgers);
        endOffsets = target.endOffsets(partitions());
        for (GroupListing group : target.admin()
                .listGroups(ListGroupsOptions.forConsumerGroups())
                .all()
                .get()) {
            offsets.put(group.groupId(), committed(target, group.groupId()));
        }
    }

    private List<TopicPartition> partitions() {
        return ledgers.stream().flatMap(ledger -> ledger.partitions.stream()).toList();
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(Target target, String group) throws Exception {
        return target.admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    void lose(List<LostRecords> reported) {
        lost.addAll(reported);
        ledgers.forEach(ledger -> ledger.remove(reported));
    }

    /** Expects a partition to end no later than at this offset. */
    void truncate(TopicPartition partition, long endOffset) {
        endOffsets.merge(partition, endOffset, Math::min);
        ledgers.stream()
                .filter(ledger -> ledger.topic.equals(partition.topic()))
                .forEach(ledger -> ledger.remove(partition.partition(), endOffset, Long.MAX_VALUE));
    }

    /** Expects what the report of a restore describes. Groups may return to any earlier offsets. */
    void restore(JsonNode report) {
        lose(Commands.lost(report));
        partitions()
                .forEach(each -> truncate(
                        each,
                        report.required("endOffsets").path(each.toString()).asLong()));
        offsets.clear();
    }

    /** For a state from during the load, only existing topics without deletions and open transactions have known contents. */
    void rewind(JsonNode report) {
        ledgers.removeIf(
                ledger -> !Set.of("events", "orders", "pings", "archive").contains(ledger.topic)
                        || !report.required("endOffsets").has(ledger.topic + "-0")
                        || report.required("openTransactions").toString().contains(ledger.topic));
    }

    private boolean hasLost(String topic) {
        return lost.stream().anyMatch(range -> range.partition().matches(topic + "-\\d+"));
    }

    /** Starts clients that read everything once, and retry until they succeed. Returns the check of what they have read. */
    Tasks.Action startReaders(Target target, Tasks tasks) {
        Map<Ledger, Ledger> results = new LinkedHashMap<>();
        for (Ledger written : ledgers) {
            Ledger read = written.emptyCopy();
            results.put(written, read);
            target.retry(
                    tasks,
                    "consumer of " + written.topic,
                    () -> target.read(written.partitions, each -> read.endOffset(each.partition()), read::add));
        }
        offsets.keySet().forEach(group -> target.retry(tasks, "group " + group, () -> committed(target, group)));
        return () -> results.forEach((written, read) -> {
            read.remove(lost); // these may have been readable until the repair
            compare(target, "during the damage", written, read);
        });
    }

    void verifyRecords(Target target, String when) throws Exception {
        Map<String, Ledger> read =
                ledgers.stream().collect(Collectors.toMap(ledger -> ledger.topic, Ledger::emptyCopy));
        if (!ledgers.isEmpty()) {
            target.read(
                    partitions(),
                    record -> Objects.requireNonNull(read.get(record.topic())).add(record));
        }
        ledgers.forEach(written -> compare(target, when, written, Objects.requireNonNull(read.get(written.topic))));
    }

    private static void compare(Target target, String when, Ledger written, Ledger read) {
        long differences = written.differences(read);
        target.report().atMost(when + ": records that differ from the report", differences, 0);
        if (differences > 0) {
            target.report().fail(when + ": " + written.firstDifference(read));
        }
    }

    void verifyOffsets(Target target) throws Exception {
        target.endOffsets(partitions())
                .forEach((partition, end) -> target.report()
                        .atMost(
                                "offsets of a partition that would be reused",
                                endOffsets.getOrDefault(partition, 0L) - end,
                                0));
        for (var group : offsets.entrySet()) {
            var committed = committed(target, group.getKey());
            if (!hasLost(Topic.GROUP_METADATA_TOPIC_NAME)) {
                assertThat(committed).as("offsets of group " + group.getKey()).isEqualTo(group.getValue());
            }
        }
    }

    /** Writes to every partition and reads that back, and uses each partition of the group and transaction coordinators. */
    void verifyUsable(Target target, Plan.Orders plan) throws Exception {
        Map<TopicPartition, Long> starts = target.endOffsets(partitions());
        // The manual requires new transactional IDs after such a loss.
        String prefix = hasLost(Topic.TRANSACTION_STATE_TOPIC_NAME) ? "new-" : "orders-";
        byte[] value = "afterward".getBytes(StandardCharsets.UTF_8);
        List<TopicPartition> orders = Workload.partitionsOf("orders", plan.partitions());
        try (var producer = target.clients().producer(Map.of("batch.size", 256))) {
            for (var sent : partitions().stream()
                    .map(each -> producer.send(new ProducerRecord<>(each.topic(), each.partition(), value, value)))
                    .toList()) {
                sent.get();
            }
        }
        try (var consumer =
                target.clients().consumer(Map.of("isolation.level", "read_committed", "max.poll.records", 50_000))) {
            consumer.assign(starts.keySet());
            starts.forEach(consumer::seek);
            awaitRecords(target, starts.keySet(), value, consumer::poll);
        }
        for (int i = 0; i < 2; i++) {
            try (var consumer = target.clients().consumer(Map.of("group.id", "afterward-" + i));
                    var producer = target.clients().producer(Map.of("transactional.id", prefix + i))) {
                consumer.subscribe(List.of("orders"));
                awaitRecords(target, orders, value, consumer::poll);
                var position = Map.of(orders.get(0), new OffsetAndMetadata(consumer.position(orders.get(0))));
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", value)).get();
                producer.sendOffsetsToTransaction(position, consumer.groupMetadata());
                producer.commitTransaction();
                assertThat(consumer.committed(position.keySet())).isEqualTo(position);
            }
        }
        if (plan.shareConsumers() > 0) {
            try (var consumer = Consumers.shareConsumer(target)) {
                consumer.subscribe(List.of("orders"));
                awaitRecords(target, orders, value, consumer::poll);
            }
        }
    }

    private static void awaitRecords(
            Target target,
            Collection<TopicPartition> partitions,
            byte[] value,
            Function<Duration, ConsumerRecords<byte[], byte[]>> poll)
            throws Exception {
        Set<TopicPartition> waiting = new HashSet<>(partitions);
        target.waits()
                .during(
                        "consumer of new records",
                        () -> target.await(Target.TIMEOUT)
                                .pollInterval(Duration.ofMillis(1))
                                .untilAsserted(() -> {
                                    for (var record : poll.apply(Duration.ofMillis(200))) {
                                        if (Arrays.equals(record.value(), value)) {
                                            waiting.remove(new TopicPartition(record.topic(), record.partition()));
                                        }
                                    }
                                    assertThat(waiting)
                                            .as("partitions whose new record was not read")
                                            .isEmpty();
                                }));
    }
}
