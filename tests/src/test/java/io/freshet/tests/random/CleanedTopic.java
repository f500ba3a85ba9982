// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.workload.Workload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;

/** A topic with retention, log compaction or both. It gets unique keys, updates and tombstones at a steady rate. Thread-safe. */
final class CleanedTopic {
    static final int SEGMENT_MS = 1000;

    /** For the intervals of the background tasks, and for slow machines. */
    private static final int SLACK_MS = 20_000;

    private final Plan plan;
    private final Plan.Cleaned topic;
    private final Target target;
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();

    /** @param number the sequence number, with which the value starts */
    private record Sent(int number, int key, boolean isTombstone, long timestampMs, Future<RecordMetadata> result) {}

    CleanedTopic(Plan plan, Plan.Cleaned topic, Target target) throws Exception {
        this.plan = plan;
        this.topic = topic;
        this.target = target;
        target.create(
                topic.name(),
                topic.partitions(),
                Map.of(
                        "cleanup.policy",
                        topic.policy(),
                        "retention.ms",
                        "" + topic.retentionMs(),
                        "segment.ms",
                        "" + SEGMENT_MS,
                        "segment.bytes",
                        "" + Plan.MIB,
                        "min.cleanable.dirty.ratio",
                        "0.1"));
    }

    void write(Tasks tasks) throws InterruptedException {
        SplittableRandom random = new SplittableRandom(plan.seed());
        try (var producer = target.clients().producer(Map.of("linger.ms", 100, "batch.size", 128 * Plan.KIB))) {
            for (int number = 0; tasks.pause(number % (10 * topic.partitions()) == 0 ? 100 : 0); number++) {
                int key = random.nextBoolean() ? number : -1 - random.nextInt(topic.hotKeys());
                boolean isTombstone = key < 0 && random.nextInt(10) == 0;
                long nowMs = System.currentTimeMillis();
                var record = new ProducerRecord<>(
                        topic.name(), null, nowMs, encode(key, 4), isTombstone ? null : encode(number, 2000));
                sent.add(new Sent(number, key, isTombstone, nowMs, producer.send(record)));
            }
        }
    }

    /** While writes continue, the obsolete records of at least the first half of the load must disappear in time. */
    void checkRemoval() throws Exception {
        long delayMs = (expires() ? topic.retentionMs() * 9L / 8 : 0)
                + SEGMENT_MS
                + plan.servers().uploadIntervalMs()
                + SLACK_MS;
        long cutoffMs = Math.max(sent.element().timestampMs + plan.loadMs() / 2, System.currentTimeMillis() - delayMs);
        List<Sent> early =
                sent.stream().filter(record -> record.timestampMs < cutoffMs).toList();
        Set<Integer> kept = expires() ? Set.of() : latest(early);
        target.eventually(
                topic.name() + ": obsolete records left after the deadline",
                Duration.ofMillis(Math.max(1000, cutoffMs + delayMs - System.currentTimeMillis())),
                () -> checkRetained().stream()
                        .filter(number -> number < early.size() && !kept.contains(number))
                        .count(),
                0);
    }

    /** Checks that nothing was removed early, and returns the numbers of the readable records. */
    Set<Integer> checkRetained() throws Exception {
        List<Sent> acknowledged =
                sent.stream().filter(record -> record.result.isDone()).toList();
        for (Sent record : acknowledged) {
            record.result.get();
        }
        Set<Integer> read = new HashSet<>();
        target.read(Workload.partitionsOf(topic.name(), topic.partitions()), record -> {
            if (record.value() != null) {
                read.add(ByteBuffer.wrap(record.value()).getInt());
            }
        });
        long expiredMs = expires() ? System.currentTimeMillis() - topic.retentionMs() : 0;
        Set<Integer> latest = latest(sent);
        long missing = acknowledged.stream()
                .filter(record ->
                        !record.isTombstone && record.timestampMs > expiredMs && !read.contains(record.number))
                .filter(record -> !topic.isCompacted() || latest.contains(record.number))
                .count();
        target.report().atMost(topic.name() + ": records removed early", missing, 0);
        return read;
    }

    /** Prevents further removals, and returns what is left. */
    Ledger freeze() throws Exception {
        target.configure(
                ConfigResource.Type.TOPIC,
                topic.name(),
                Map.of("retention.ms", "-1", "min.compaction.lag.ms", "86400000"));
        Ledger left = new Ledger(topic.name(), topic.partitions());
        target.read(left.partitions, left::add);
        return left;
    }

    private boolean expires() {
        return topic.policy().contains("delete");
    }

    private static Set<Integer> latest(Collection<Sent> records) {
        return new HashSet<>(records.stream()
                .collect(Collectors.toMap(Sent::key, Sent::number, Math::max))
                .values());
    }

    private static byte[] encode(int number, int size) {
        return ByteBuffer.allocate(size).putInt(number).array();
    }
}
