// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures how long one client's records take to be acknowledged, alone and beside a crowd: a producer that ignores its quota,
 * connections that do nothing, handshakes that
 * are never finished, and logins with a wrong password without a pause. Started by {@code tests/bench/crowd.sh}.
 */
public final class CrowdBench {
    private static final int RECORD_BYTES = 1024;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_MICROS = 60_000_000L;

    private final KafkaProducer<byte[], byte[]> producer;
    private final long phaseNanos;
    private double calmMs;

    private CrowdBench(Properties client, int seconds) {
        this.producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
        this.phaseNanos = TimeUnit.SECONDS.toNanos(seconds);
    }

    /** Arguments: HOST:PORT, the file with clients' settings, idle connections, unfinished handshakes, wrong logins at a time, seconds. */
    public static void main(String[] a) throws Exception {
        Properties client = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(a[1]))) {
            client.load(file);
        }
        client.put("bootstrap.servers", a[0]);
        client.put("linger.ms", "0");
        Door door = new Door(a[0], client);
        CrowdBench bench = new CrowdBench(client, Integer.parseInt(a[5]));
        bench.warmUpCiphers();
        bench.phase("warm-up");
        bench.phase("warm-up");
        bench.calmMs = bench.phase("alone");
        try (Flood flood = new Flood(client)) {
            bench.phase("a producer that ignores its quota begins");
            double before = flood.quotaSeconds();
            bench.phase("it goes on");
            System.out.printf(
                    Locale.ROOT,
                    "  it wrote %.2f times its quota%n",
                    (flood.quotaSeconds() - before) / Integer.parseInt(a[5]));
        }
        try (Crowd idle = Crowd.idle(door, Integer.parseInt(a[2]))) {
            bench.phase(idle.toString());
            try (Crowd halfOpen = Crowd.unfinished(door, Integer.parseInt(a[3]))) {
                bench.phase("and " + halfOpen);
                try (Crowd wrong = Crowd.wrongPasswords(door, Integer.parseInt(a[4]))) {
                    bench.phase("and " + wrong);
                    System.out.println("  " + wrong.rounds() + " logins were refused, " + halfOpen.rounds()
                            + " handshakes were cut off, " + idle.standing() + " idle connections still stand");
                }
            }
        }
        bench.phase("alone again");
        bench.producer.close();
        System.exit(0);
    }

    /** Until the JIT compiler has got to them, the JDK's ciphers cost several times as much, here and in the server. */
    private void warmUpCiphers() {
        long end = System.nanoTime() + 3 * phaseNanos;
        while (System.nanoTime() < end) {
            producer.send(new ProducerRecord<>("warm-up", new byte[RECORD_BYTES]));
        }
        producer.flush();
    }

    /** Sends a record every 20 ms, the next when the last is acknowledged; returns and prints the 99th percentile. */
    private double phase(String name) throws InterruptedException, ExecutionException, IOException {
        Histogram took = new Histogram(MAX_MICROS, 3);
        long begin = System.nanoTime();
        for (long due = begin; due - begin < phaseNanos; due += INTERVAL_NANOS) {
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            producer.send(new ProducerRecord<>("crowd", new byte[RECORD_BYTES])).get();
            took.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - due) / 1000));
        }
        double p99Ms = took.getValueAtPercentile(99) / 1000.0;
        System.out.println(String.format(
                Locale.ROOT,
                "%-60s p50 %7.2f ms  p99 %7.2f ms%s",
                name,
                took.getValueAtPercentile(50) / 1000.0,
                p99Ms,
                calmMs == 0 ? "" : String.format(Locale.ROOT, "  %.2f x alone", p99Ms / calmMs)));
        return p99Ms;
    }
}
