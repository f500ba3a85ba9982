// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Eight groups replay the same cold data with little more object store traffic than one. Size: {@code -Dfreshet.replay.mib} (256).
 *
 * <p>This is deterministic only if all data fits in memory, so that each block is read once. If only a quarter fits, a group that is
 * scheduled late finds the earlier groups' blocks evicted, so the byte ratio depends on the scheduler (1.0 on an idle machine, 1.4 on a
 * loaded one). In that case the test prints the ratio and asserts only that the groups share reads, which holds on any machine.
 */
@Slow.Storage
@RunsAlone
@LongRun
class SharedReplayST {
    private static final int GROUPS = 8;
    private static final int PARTITIONS = 4;
    private static final int VALUE_BYTES = 16 * 1024;
    private static final long MIB = 1 << 20;
    private static final double AIM = 1.2;

    /** Half of what groups cost that share nothing: far above what a machine that runs some of them late has shown. */
    private static final double SHARED = GROUPS / 2.0;

    private final long mib = Long.getLong("freshet.replay.mib", 256);
    private final long records = mib * MIB / VALUE_BYTES;

    @TempDir
    Path directory;

    private int httpPort;

    @Test
    void fromS3WithRoomForAll() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), "replay")) {
            long room = Math.max(128, mib * 3);
            try (FreshetProcess server = start(
                    s3.credentials(),
                    room,
                    "--bucket",
                    s3.uri("replay"),
                    "--override",
                    "storage.block.bytes=1048576")) {
                fill(server);
                long one = replay(server, 1, Duration.ZERO);
                long all = replay(server, GROUPS, Duration.ZERO);
                report("S3, room for all, together", one, all);
                assertThat(one).isBetween(mib * MIB, mib * MIB * 12 / 10);
                assertThat((double) all / one).isLessThan(AIM);
            }
        }
    }

    @Test
    void fromADirectoryWithRoomForAQuarter() throws Exception {
        try (FreshetProcess server = start(Map.of(), mib / 4)) {
            fill(server);
            long one = replay(server, 1, Duration.ZERO);
            long together = replay(server, GROUPS, Duration.ZERO);
            report("a quarter fits, together", one, together);
            long apart = replay(server, GROUPS, Duration.ofMillis(500));
            report("a quarter fits, half a second apart", one, apart);
            assertThat((double) together / one).isLessThan(SHARED);
            // Readers that are further apart than memory reaches share little: that is what the disk tier is for. How
            // far they drift apart is the machine's doing; only that they never cost more than eight strangers is ours.
            assertThat((double) apart / one).isLessThan(GROUPS);
        }
    }

    @Test
    void disksTierSharesWhatMemoryCannotHold() throws Exception {
        try (FreshetProcess server = start(
                Map.of(),
                mib / 4,
                "--override",
                "cache.disk.path=" + directory.resolve("disk/cache"),
                "--override",
                "cache.disk.bytes=" + 2 * mib * MIB)) {
            fill(server);
            long one = replay(server, 1, Duration.ZERO);
            long apart = replay(server, GROUPS, Duration.ofMillis(500));
            report("a quarter fits into memory, all on disk, half a second apart", one, apart);
            // What the disk cannot take in time is dropped and requested again: how much, its speed decides.
            assertThat((double) apart / one).isLessThan(1.5);
            assertThat(metric("freshet_diskcache_on")).isEqualTo(1);
            assertThat(metric("freshet_diskcache_damaged_total")).isZero();
        }
    }

    private FreshetProcess start(Map<String, String> environment, long cacheMib, String... options)
            throws IOException, InterruptedException {
        httpPort = Ports.free();
        List<String> all = new ArrayList<>(List.of(
                "--override",
                "http.listener=localhost:" + httpPort,
                "--override",
                "cache.block.bytes=" + cacheMib * MIB));
        all.addAll(Arrays.asList(options));
        return FreshetProcess.start(directory.resolve("data"), environment, all.toArray(String[]::new));
    }

    private void report(String what, long one, long all) {
        System.out.printf(
                "%s: one group read %.1f MiB from the store, %d groups %.1f MiB: %.2f times%n",
                what, one / (double) MIB, GROUPS, all / (double) MIB, (double) all / one);
    }

    /** Restarts the server to clear its caches, replays, and returns the bytes read from the store. */
    private long replay(FreshetProcess server, int groups, Duration apart) throws Exception {
        assertThat(server.stop()).isZero();
        server.start();
        double before = metric("freshet_objectstore_bytes_total{op=\"read\"");
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        CyclicBarrier allConnected = new CyclicBarrier(groups);
        try {
            List<Future<?>> done = new ArrayList<>();
            for (int group = 0; group < groups; group++) {
                String name = "replay-" + groups + "-" + group;
                long waitNanos = apart.multipliedBy(group).toNanos();
                done.add(threads.submit(() -> {
                    readAll(new Clients(server.bootstrap()), name, allConnected, waitNanos);
                    return null;
                }));
            }
            for (Future<?> one : done) {
                one.get(5, TimeUnit.MINUTES);
            }
        } finally {
            threads.shutdownNow();
        }
        return (long) (metric("freshet_objectstore_bytes_total{op=\"read\"") - before);
    }

    /** Begins {@code waitNanos} after all groups are connected: eight clients that start on two processors are not together. */
    private void readAll(Clients clients, String group, CyclicBarrier allConnected, long waitNanos) throws Exception {
        try (KafkaConsumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("group.id", group, "max.poll.records", "2000"))) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> new TopicPartition("replay", i))
                    .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            all.forEach(partition -> assertThat(consumer.position(partition)).isZero());
            allConnected.await(1, TimeUnit.MINUTES);
            LockSupport.parkNanos(waitNanos);
            long[] next = new long[PARTITIONS];
            long seen = 0;
            while (seen < records) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(30))) {
                    if (record.offset() != next[record.partition()]++) {
                        throw new AssertionError("Offset " + record.offset() + " came instead of "
                                + (next[record.partition()] - 1) + " of partition " + record.partition());
                    }
                    seen++;
                }
            }
            consumer.commitSync(Duration.ofSeconds(30));
        }
    }

    private void fill(FreshetProcess server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("replay", PARTITIONS, Map.of());
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer =
                clients.producer(Map.of("batch.size", "262144", "linger.ms", "5"))) {
            for (long i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>("replay", (int) (i % PARTITIONS), null, value), (sent, error) -> {
                    if (error != null) {
                        failure.set(error);
                    }
                });
            }
        }
        assertThat(failure.get()).isNull();
    }

    private double metric(String name) throws IOException, InterruptedException {
        URI uri = URI.create("http://localhost:" + httpPort + "/metrics");
        String text = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        return text.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
