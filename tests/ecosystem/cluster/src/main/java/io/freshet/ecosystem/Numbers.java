// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces 1, 2, 3 and so on to a topic, each once and a few hundred per second, until it is stopped. */
public final class Numbers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final long PAUSE_NANOS = 2_000_000;

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final KafkaProducer<String, String> producer;
    private final Thread thread;
    private volatile boolean isStopped;
    private volatile Exception failure;
    private int last;

    private Numbers(String bootstrap, String topic) {
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "acks", "all"), new StringSerializer(), new StringSerializer());
        this.thread = new Thread(() -> write(topic), "numbers");
    }

    public static Numbers writeTo(String bootstrap, String topic) {
        Numbers numbers = new Numbers(bootstrap, topic);
        numbers.thread.start();
        return numbers;
    }

    private void write(String topic) {
        while (!isStopped) {
            last++;
            String number = Integer.toString(last);
            producer.send(new ProducerRecord<>(topic, number, number), (written, error) -> {
                if (error == null) {
                    acknowledged.incrementAndGet();
                } else {
                    failure = error;
                }
            });
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        producer.flush();
    }

    /** Waits until {@code count} more are acknowledged. */
    public void awaitMore(int count) {
        int wanted = acknowledged.get() + count;
        await("more numbers").atMost(TIMEOUT).until(() -> acknowledged.get() >= wanted);
    }

    /** Writes no more; the numbers that the topic holds, in their order. */
    public List<String> stop() throws InterruptedException {
        isStopped = true;
        thread.join();
        if (failure != null) {
            throw new IllegalStateException("A number could not be written", failure);
        }
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }

    @Override
    public void close() {
        isStopped = true;
        producer.close();
    }
}
