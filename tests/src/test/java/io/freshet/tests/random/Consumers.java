// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.DirectConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Starts consumers, which run until their tasks are closed, and checks their progress. Controlled by one thread. */
final class Consumers {
    private static final Duration POLL = Duration.ofMillis(300);

    private final Target target;
    private final Tasks tasks;
    private final Map<String, Callable<Long>> outstanding = new LinkedHashMap<>();

    Consumers(Target target, Tasks tasks) {
        this.target = target;
        this.tasks = tasks;
    }

    void start(Plan.Readers readers, Ledger written, int loadMs) {
        Plan.Behavior behavior = readers.behavior();
        Map<String, Object> settings = new HashMap<>(Map.of(
                "fetch.max.bytes",
                readers.fetchBytes(),
                "max.partition.fetch.bytes",
                readers.partitionFetchBytes(),
                "fetch.max.wait.ms",
                500));
        if (behavior.isGroup()) {
            boolean lags = behavior == Plan.Behavior.LAG;
            settings.putAll(lags ? Map.of("group.protocol", "consumer") : Map.of());
            group(behavior.name(), readers.count(), lags ? loadMs / 2 : 0, settings, written);
            return;
        }
        CountDownLatch waiting = new CountDownLatch(readers.count());
        outstanding.put(behavior + " consumers that did not start", waiting::getCount);
        for (int i = 0; i < readers.count(); i++) {
            int number = i;
            tasks.start(behavior + " consumer", () -> {
                if (behavior == Plan.Behavior.REPLAY || behavior == Plan.Behavior.SLOW) {
                    replay(new HashMap<>(settings), written, behavior == Plan.Behavior.SLOW, waiting);
                } else if (tasks.pause(behavior.isReplay() ? 0 : (number + 1L) * loadMs / readers.count())) {
                    stall(readers, number, written, waiting);
                }
            });
        }
    }

    void group(String name, int members, int delayMs, Map<String, Object> overrides, Ledger written) {
        Ledger read = expectAll("group " + name, written);
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.putAll(Map.of(
                "group.id",
                name,
                "enable.auto.commit",
                true,
                "max.poll.records",
                50_000,
                "isolation.level",
                "read_committed"));
        for (int i = 0; i < members; i++) {
            tasks.start("group " + name, () -> {
                tasks.pause(delayMs);
                try (var consumer = target.clients().consumer(settings)) {
                    consumer.subscribe(List.of(written.topic));
                    while (tasks.pause(0)) {
                        consumer.poll(POLL).forEach(read::add);
                    }
                }
            });
        }
    }

    void shareGroup(int members, Ledger written) throws Exception {
        target.configure(
                ConfigResource.Type.GROUP,
                "share",
                Map.of("share.auto.offset.reset", "earliest", "share.isolation.level", "read_committed"));
        Ledger read = expectAll("share group", written);
        for (int i = 0; i < members; i++) {
            tasks.start("share group", () -> {
                try (var consumer = shareConsumer(target)) {
                    consumer.subscribe(List.of(written.topic));
                    while (tasks.pause(0)) {
                        consumer.poll(POLL).forEach(read::add);
                    }
                }
            });
        }
    }

    static KafkaShareConsumer<byte[], byte[]> shareConsumer(Target target) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", target.brokers().get(0).bootstrap(), "group.id", "share");
        return new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Waits until the groups have read everything, and each replay has received records. */
    void check(String phase) throws Exception {
        for (var each : outstanding.entrySet()) {
            try (Waits.Wait wait = target.waits().begin(each.getKey())) {
                AtomicLong last = new AtomicLong();
                Callable<Long> remaining = () -> {
                    if (last.getAndSet(each.getValue().call()) != last.get()) {
                        wait.progress();
                    }
                    return last.get();
                };
                target.eventually(phase + ": " + each.getKey(), Target.TIMEOUT, remaining, 0);
            }
        }
    }

    private Ledger expectAll(String reader, Ledger written) {
        Ledger read = written.emptyCopy();
        outstanding.put("missing or wrong records of " + reader, () -> written.differences(read));
        return read;
    }

    private void replay(Map<String, Object> settings, Ledger written, boolean isSlow, CountDownLatch waiting)
            throws InterruptedException {
        settings.put("max.poll.records", isSlow ? 1 : 500);
        try (var consumer = target.clients().consumer(settings)) {
            consumer.assign(written.partitions);
            boolean hasRecords = false;
            while (tasks.pause(isSlow && hasRecords ? 500 : 10)) {
                if (!consumer.poll(POLL).isEmpty() && !hasRecords) {
                    hasRecords = true;
                    waiting.countDown();
                }
            }
        }
    }

    /** Every other replay fetches all partitions. The remaining consumers divide them, so that they pin different records. */
    private void stall(Plan.Readers readers, int number, Ledger written, CountDownLatch waiting) throws Exception {
        boolean isReplay = readers.behavior().isReplay();
        int stride = isReplay && number % 2 == 0 ? 1 : Math.min(readers.count(), written.partitions.size());
        var topic = new FetchRequestData.FetchTopic().setTopic(written.topic);
        for (int partition = number % stride; partition < written.partitions.size(); partition += stride) {
            long offset = written.endOffset(partition) * number / (isReplay ? 2 * readers.count() : number + 1);
            topic.partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(partition)
                            .setFetchOffset(offset)
                            .setPartitionMaxBytes(readers.partitionFetchBytes()));
        }
        try (DirectConnection connection = target.connect(number / 2)) {
            connection.send(
                    ApiKeys.FETCH,
                    (short) 12,
                    new FetchRequestData()
                            .setMaxWaitMs(500)
                            .setMinBytes(1)
                            .setMaxBytes(readers.fetchBytes())
                            .setTopics(List.of(topic)));
            waiting.countDown();
            tasks.pause(Long.MAX_VALUE);
        }
    }
}
