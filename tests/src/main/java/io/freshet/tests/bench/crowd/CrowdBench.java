// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import io.freshet.tests.bench.crowd.CrowdProcess.Kind;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures one client's produce latency, alternately alone and with noisy neighbors: a producer that ignores its quota, incomplete
 * handshakes, continuous authentication attempts with a wrong password, and idle connections. Started by {@code tests/bench/crowd.sh}.
 */
public final class CrowdBench {
    private static final int RECORD_BYTES = 1024;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_MICROS = 60_000_000L;
    private static final int WARM_UP_RECORDS = 30_000;

    private final KafkaProducer<byte[], byte[]> producer;
    private final CrowdProcess neighbors;
    private final long phaseNanos;

    private CrowdBench(KafkaProducer<byte[], byte[]> producer, CrowdProcess neighbors, int seconds) {
        this.producer = producer;
        this.neighbors = neighbors;
        this.phaseNanos = TimeUnit.SECONDS.toNanos(seconds);
    }

    /**
     * Arguments: HOST:PORT, client configuration file, idle connections, incomplete handshakes, concurrent failing authentications,
     * seconds, rounds.
     */
    public static void main(String[] a) throws Exception {
        int rounds = Integer.parseInt(a[6]);
        try (var producer = new KafkaProducer<>(
                        settings(a[0], a[1]), new ByteArraySerializer(), new ByteArraySerializer());
                CrowdProcess neighbors = new CrowdProcess(a[0], a[1])) {
            CrowdBench bench = new CrowdBench(producer, neighbors, Integer.parseInt(a[5]));
            bench.warmUp();
            bench.compare(Kind.FLOOD, 1, rounds);
            bench.compare(Kind.WRONG_PASSWORDS, Integer.parseInt(a[4]), rounds);
            bench.compare(Kind.UNFINISHED, Integer.parseInt(a[3]), 1);
            bench.compare(Kind.IDLE, Integer.parseInt(a[2]), 1);
        }
    }

    static Properties settings(String bootstrap, String clientFile) throws IOException {
        Properties client = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(clientFile))) {
            client.load(file);
        }
        client.put("bootstrap.servers", bootstrap);
        client.put("linger.ms", "0");
        return client;
    }

    /** Until the JIT compilers of client and server have had enough requests. */
    private void warmUp() throws ExecutionException, InterruptedException {
        for (int i = 0; i < WARM_UP_RECORDS; i++) {
            producer.send(record()).get();
        }
    }

    private static ProducerRecord<byte[], byte[]> record() {
        return new ProducerRecord<>("crowd", new byte[RECORD_BYTES]);
    }

    /** Prints each round's 99th percentile by the mean of those before and after it. */
    private void compare(Kind kind, int count, int rounds) throws IOException {
        if (count == 0) {
            return;
        }
        String name = count + " " + kind.name().toLowerCase(Locale.ROOT);
        double beforeMs = phase("alone");
        for (int round = 0; round < rounds; round++) {
            neighbors.begin(kind, count);
            double besideMs = phase(name);
            String outcome = neighbors.end();
            double afterMs = phase("alone");
            System.out.printf(
                    Locale.ROOT, "=> %s: p99 %.2f x alone; %s%n", name, 2 * besideMs / (beforeMs + afterMs), outcome);
            beforeMs = afterMs;
        }
    }

    /** Sends records at a fixed rate and counts from when each was due; returns and prints the 99th percentile. */
    private double phase(String name) {
        Histogram took = new SynchronizedHistogram(MAX_MICROS, 3);
        AtomicReference<Exception> failure = new AtomicReference<>();
        long beganNanos = System.nanoTime();
        for (long passedNanos = 0; passedNanos < phaseNanos; passedNanos += INTERVAL_NANOS) {
            long dueNanos = beganNanos + passedNanos;
            while (System.nanoTime() < dueNanos) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            producer.send(record(), (sent, error) -> {
                failure.compareAndSet(null, error);
                took.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - dueNanos) / 1000));
            });
        }
        producer.flush();
        if (failure.get() != null) {
            throw new IllegalStateException("A record of the measured client has failed", failure.get());
        }
        double p99Ms = took.getValueAtPercentile(99) / 1000.0;
        System.out.printf(
                Locale.ROOT,
                "%-24s p50 %6.2f ms  p99 %6.2f ms  longest %7.2f ms%n",
                name,
                took.getValueAtPercentile(50) / 1000.0,
                p99Ms,
                took.getMaxValue() / 1000.0);
        return p99Ms;
    }
}
