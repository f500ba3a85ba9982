// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.client.ClientErrors;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** A client of a rehearsal's topic that runs on its own thread, and is restarted to move it between the clusters. */
abstract sealed class CanaryClient {
    static final int PARTITIONS = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    final String topic;
    private final String name;
    private final Waiter waiter;

    /** What was acknowledged or read, in that order. Guarded by itself. */
    private final List<Entry> entries = new ArrayList<>();

    private CompletableFuture<Void> run = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> progress = new CompletableFuture<>();
    private volatile boolean isRunning;
    private Runnable interrupt = () -> {};

    /** @param value unique; a producer's values ascend */
    record Entry(int partition, long offset, long producer, long value) {
        static Entry of(ConsumerRecord<Long, Long> record) {
            return new Entry(record.partition(), record.offset(), record.key(), record.value());
        }
    }

    CanaryClient(String name, String topic, Waiter waiter) {
        this.waiter = waiter;
        this.name = name;
        this.topic = topic;
    }

    abstract void run(Map<String, Object> settings);

    final void moveTo(Map<String, Object> cluster) {
        stop();
        isRunning = true;
        run = CompletableFuture.runAsync(() -> run(new HashMap<>(cluster)), task -> {
            Thread thread = Threads.newThread("rehearsal", task);
            interrupt = thread::interrupt;
            thread.start();
        });
        awaitProgress();
    }

    /** Waits for two rounds, so that one began after this call. */
    final void awaitProgress() {
        for (int i = 0; i < 2; i++) {
            progress = new CompletableFuture<>();
            await(CompletableFuture.anyOf(progress, run));
        }
    }

    final void stop() {
        isRunning = false;
        await(run);
    }

    /** Stops the clients within seconds, even if their cluster is down. Ignores failures. */
    static void abort(List<CanaryClient> clients) {
        clients.forEach(client -> client.isRunning = false);
        CompletableFuture<Void> all = CompletableFuture.allOf(
                clients.stream().map(client -> client.run).toArray(CompletableFuture[]::new));
        // A consumer that is interrupted does not leave its group, which then cannot be deleted.
        Waiting.forAMoment(Duration.ofSeconds(8), all);
        clients.forEach(client -> client.interrupt.run());
        Waiting.forAMoment(Duration.ofSeconds(2), all);
    }

    private void await(CompletableFuture<?> future) {
        waiter.await("the " + name + " has made no progress", future::isDone);
        try {
            Waiting.on("a response", TIMEOUT, future);
        } catch (FreshetException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The " + name + " failed: " + ClientErrors.describe(e), e);
        }
    }

    final boolean isRunning() {
        return isRunning;
    }

    final void completed(List<Entry> round) {
        synchronized (entries) {
            entries.addAll(round);
        }
        progress.complete(null);
    }

    final List<Entry> entries() {
        synchronized (entries) {
            return List.copyOf(entries);
        }
    }

    static KafkaConsumer<Long, Long> consumer(Map<String, Object> cluster, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(cluster);
        settings.putAll(Map.of(
                "auto.offset.reset", "earliest", "enable.auto.commit", false, "allow.auto.create.topics", false));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer());
    }

    /** An idempotent producer of at most 600 records per second. */
    static final class Producer extends CanaryClient {
        private static final int RECORDS_PER_ROUND = 30;
        private static final Duration INTERVAL = Duration.ofMillis(50);

        private final long id;
        private final AtomicLong longestWaitMs = new AtomicLong();
        private long nextValue;

        Producer(String topic, long id, Waiter waiter) {
            super("producer", topic, waiter);
            this.id = id;
        }

        /** The longest wait for acknowledgements since the last call. */
        long takeLongestWaitMs() {
            return longestWaitMs.getAndSet(0);
        }

        @Override
        void run(Map<String, Object> settings) {
            settings.putAll(
                    Map.of("enable.idempotence", true, "acks", "all", "linger.ms", 0, "delivery.timeout.ms", 60_000));
            KafkaProducer<Long, Long> producer =
                    new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer());
            try {
                while (isRunning()) {
                    long began = System.nanoTime();
                    List<Entry> round = send(producer);
                    longestWaitMs.accumulateAndGet(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), Math::max);
                    completed(round);
                    Threads.pause(INTERVAL);
                }
            } finally {
                // A producer that kept retrying could create the topic again after its deletion.
                producer.close(Duration.ZERO);
            }
        }

        private List<Entry> send(KafkaProducer<Long, Long> producer) {
            List<CompletableFuture<Entry>> responses = new ArrayList<>();
            for (int i = 0; i < RECORDS_PER_ROUND; i++) {
                long value = nextValue++;
                CompletableFuture<Entry> response = new CompletableFuture<>();
                responses.add(response);
                Future<RecordMetadata> unused =
                        producer.send(new ProducerRecord<>(topic, i % PARTITIONS, id, value), (sent, error) -> {
                            if (error == null) {
                                response.complete(new Entry(sent.partition(), sent.offset(), id, value));
                            } else {
                                response.completeExceptionally(error);
                            }
                        });
            }
            return responses.stream()
                    .map(response -> Waiting.on("An acknowledgement", TIMEOUT, response))
                    .toList();
        }
    }

    /** The only member of a group that has the topic's name. It commits after each poll. */
    static final class Group extends CanaryClient {
        Group(String topic, Waiter waiter) {
            super("consumer group", topic, waiter);
        }

        @Override
        void run(Map<String, Object> settings) {
            try (KafkaConsumer<Long, Long> consumer = consumer(settings, Map.of("group.id", topic))) {
                consumer.subscribe(List.of(topic));
                while (isRunning()) {
                    List<Entry> round = new ArrayList<>();
                    consumer.poll(Duration.ofMillis(200)).forEach(record -> round.add(Entry.of(record)));
                    if (!round.isEmpty()) {
                        consumer.commitSync();
                        completed(round);
                    }
                }
            }
        }
    }
}
