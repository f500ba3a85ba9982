// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.tools.attach.VirtualMachine;
import io.freshet.command.client.BrokerCommands;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.state.Link;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.KafkaProcess;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Migrates 1,000 partitions and 50 groups from Apache Kafka through one link, and prints what each step costs. */
@LongRun
@Slow.Link
class ManyLinkedPartitionsST {
    private static final int PARTITIONS_PER_TOPIC = 20;
    private static final int RECORDS_PER_PARTITION = 400;
    private static final byte[] VALUE = new byte[256];
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int IDLE_SECONDS = 10;

    /** Each topic has a group of the same name. */
    private static final List<String> TOPICS =
            IntStream.range(0, 50).mapToObj(i -> "many-" + i).toList();

    private static final List<TopicPartition> PARTITIONS = TOPICS.stream()
            .flatMap(topic -> IntStream.range(0, PARTITIONS_PER_TOPIC).mapToObj(i -> new TopicPartition(topic, i)))
            .toList();

    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong longestWriteMs = new AtomicLong();

    private KafkaProcess source;
    private LinkedCluster cluster;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aThousandPartitionsAreCopiedSwitchedAndReturnedUnderLoad(@TempDir Path directory) throws Exception {
        try (KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"), Map.of());
                LinkedCluster freshet = new LinkedCluster(directory.resolve("freshet"), 2, Map.of())) {
            source = kafka;
            cluster = freshet;
            fill();
            commit(source.admin(), 1);

            long start = System.nanoTime();
            cluster.putLink(source, new Link.Selection(List.of("many-.*"), List.of("many-.*"), false, false));
            awaitTrue(this::isCopied);
            awaitTrue(() -> isCommitted(cluster.admin(), 1));
            print("copied in %d ms", msSince(start));
            idle("copying", directory);
            start = System.nanoTime();
            assertThat(status().topics())
                    .allSatisfy(topic -> assertThat(topic.problems()).isEmpty());
            print("status took %d ms", msSince(start));

            underLoad(() -> {
                succeed("check");
                commit(source.admin(), 2);
                long began = System.nanoTime();
                awaitTrue(() -> isCommitted(cluster.admin(), 2));
                // A round begins every 5 s. One WAL write for each group in turn would take 12 s more.
                assertThat(msSince(began)).isLessThan(10_000);
                commit(source.admin(), 3);
                succeed("switch");
                assertThat(isCommitted(cluster.admin(), 3)).isTrue();
                commit(cluster.admin(), 4);
                succeed("return");
                assertThat(isCommitted(source.admin(), 4)).isTrue();
                return succeed("switch");
            });
            start = System.nanoTime();
            awaitTrue(() -> ends(source.admin()).equals(ends(cluster.admin())));
            print("the feed caught up in %d ms", msSince(start));
            idle("switched", directory);
            commit(cluster.admin(), 5);
            succeed("finish");

            assertThat(ends(source.admin()).values().stream()
                            .mapToLong(end -> end)
                            .sum())
                    .isEqualTo(sent.get());
            Batches.assertEqual(source.admin(), cluster.admin(), TOPICS.get(0));
        }
    }

    private void fill() throws Exception {
        source.admin()
                .createTopics(TOPICS.stream()
                        .map(topic -> new NewTopic(topic, PARTITIONS_PER_TOPIC, (short) 1))
                        .toList())
                .all()
                .get();
        awaitTrue(() -> ends(source.admin()).size() == PARTITIONS.size());
        try (var producer = producer(source.bootstrap())) {
            for (TopicPartition partition : PARTITIONS) {
                for (int i = 0; i < RECORDS_PER_PARTITION; i++) {
                    send(producer, partition);
                }
            }
        }
        assertThat(acknowledged).hasValue(sent.get());
    }

    /** One producer writes 500 records per second to Freshet, to each partition in turn. */
    private void underLoad(Callable<?> steps) throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (var producer = producer(cluster.bootstrap())) {
            PARTITIONS.forEach(partition -> send(producer, partition));
            producer.flush();
            var load = timer.scheduleAtFixedRate(
                    () -> send(producer, PARTITIONS.get((int) (sent.get() % PARTITIONS.size()))),
                    0,
                    2,
                    TimeUnit.MILLISECONDS);
            try {
                steps.call();
                assertThat(load.isDone()).as("the load has failed").isFalse();
            } finally {
                timer.shutdown();
                assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            }
        }
        assertThat(acknowledged).hasValue(sent.get());
    }

    private void send(KafkaProducer<byte[], byte[]> producer, TopicPartition partition) {
        long start = System.nanoTime();
        sent.incrementAndGet();
        var unused = producer.send(
                new ProducerRecord<>(partition.topic(), partition.partition(), null, VALUE), (written, error) -> {
                    acknowledged.addAndGet(error == null ? 1 : 0);
                    longestWriteMs.accumulateAndGet(msSince(start), Math::max);
                });
    }

    /** A gate can fail on a busy machine, so the command is repeated as a user would. */
    private CutoverResult succeed(String command) throws Exception {
        var move = new LinkRequests.Move(LinkedCluster.LINK, List.of(), 1_000, Set.of(), false);
        List<CutoverResult> results = new ArrayList<>();
        await(command).atMost(TIMEOUT).pollDelay(Duration.ofSeconds(1)).untilAsserted(() -> {
            longestWriteMs.set(0);
            long start = System.nanoTime();
            CutoverResult result = commands().run(LinkRequests.encode(command, move), CutoverResult.class);
            long tookMs = msSince(start);
            long sentBefore = sent.get();
            awaitTrue(() -> acknowledged.get() >= sentBefore);
            print(
                    "%s took %d ms and held writes for %d ms; the slowest write took %d ms. %s %s",
                    command,
                    tookMs,
                    result.pausedMs(),
                    longestWriteMs.get(),
                    result.message(),
                    result.gates().stream()
                            .flatMap(gate -> gate.findings().stream().limit(1))
                            .toList());
            assertThat(result.succeeded()).as("%s", result).isTrue();
            results.add(result);
        });
        return results.get(0);
    }

    /** The requests of an idle link must not grow with its partitions. */
    private void idle(String phase, Path directory) throws Exception {
        var system = (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        try (JMXConnector jmx = connectToSource(directory)) {
            long requests = requests(jmx);
            long cpuNanos = system.getProcessCpuTime();
            long start = System.nanoTime();
            CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS))
                    .get();
            double cores = (double) (system.getProcessCpuTime() - cpuNanos) / (System.nanoTime() - start);
            double perSecond = (requests(jmx) - requests) * 1e3 / msSince(start);
            print("idle and %s: %.2f cores, %.0f requests/s at the source", phase, cores, perSecond);
            assertThat(perSecond).isLessThan(150);
        }
    }

    @SuppressWarnings("BanJNDI") // the address is that of the source, which this test started
    private static JMXConnector connectToSource(Path directory) throws Exception {
        // The operating system shortens long command lines, but the JVM reports its main class and arguments.
        VirtualMachine jvm = VirtualMachine.attach(VirtualMachine.list().stream()
                .filter(found -> found.displayName().contains(directory.toString()))
                .findFirst()
                .orElseThrow());
        try {
            return JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
        } finally {
            jvm.detach();
        }
    }

    /** Includes the few requests between the source's broker and its controller. */
    private static long requests(JMXConnector jmx) throws Exception {
        var beans = jmx.getMBeanServerConnection();
        long count = 0;
        for (ObjectName name :
                beans.queryNames(new ObjectName("kafka.network:type=RequestMetrics,name=RequestsPerSec,*"), null)) {
            count += (Long) beans.getAttribute(name, "Count");
        }
        assertThat(count).isPositive();
        return count;
    }

    private boolean isCopied() {
        List<LinkReport.Topic> topics = status().topics();
        return topics.size() == TOPICS.size() && topics.stream().allMatch(topic -> topic.lag() == 0);
    }

    private LinkReport status() {
        var request = LinkRequests.encode("status", new LinkRequests.Status(LinkedCluster.LINK, List.of()));
        return commands().run(request, LinkReport.All.class).links().get(0);
    }

    private BrokerCommands commands() {
        return new BrokerCommands(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    private static void commit(Admin side, long offset) throws Exception {
        KafkaFuture.allOf(TOPICS.stream()
                        .map(group -> side.alterConsumerGroupOffsets(group, offsets(group, offset))
                                .all())
                        .toArray(KafkaFuture[]::new))
                .get();
    }

    private static boolean isCommitted(Admin side, long offset) throws Exception {
        for (String group : TOPICS) {
            var found = side.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
            if (!found.get().equals(offsets(group, offset))) {
                return false;
            }
        }
        return true;
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(String topic, long offset) {
        return PARTITIONS.stream()
                .filter(partition -> partition.topic().equals(topic))
                .collect(Collectors.toMap(partition -> partition, partition -> new OffsetAndMetadata(offset)));
    }

    private static Map<TopicPartition, Long> ends(Admin side) throws Exception {
        Map<TopicPartition, Long> ends = new HashMap<>();
        side.listOffsets(PARTITIONS.stream().collect(Collectors.toMap(id -> id, id -> OffsetSpec.latest())))
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .until(condition);
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static void print(String format, Object... values) {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        System.out.printf("1,000 partitions (load average %.1f): %s%n", load, format.formatted(values));
    }
}
