// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.freshet.tests.DirectConnection;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Copies the same topics from Apache Kafka to one Freshet broker, in turn with MirrorMaker 2 and with a link. */
public final class LinkBench {
    private static final int PARTITIONS = 16;
    private static final int RECORD_BYTES = 1024;
    private static final int RECORDS_PER_MIB = 1024;
    private static final long POLL_MS = 100;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The progress of a copy, and the CPU seconds that the broker and MirrorMaker have used. */
    private record Sample(long nanos, long records, double brokerCpu, double toolCpu) {}

    private final Path home;
    private final Path work;
    private final ServerProcess source;
    private final ServerProcess target;
    private final Admin targetAdmin;
    private final long records;

    private LinkBench(
            Path home, Path work, ServerProcess source, ServerProcess target, Admin targetAdmin, long records) {
        this.home = home;
        this.work = work;
        this.source = source;
        this.target = target;
        this.targetAdmin = targetAdmin;
        this.records = records;
    }

    /** The arguments are the distribution, MirrorMaker's jars, a work directory, the MiB per topic, the codecs and the rounds. */
    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        Path work = Files.createDirectories(Path.of(arguments[2]));
        long records = Long.parseLong(arguments[3]) * RECORDS_PER_MIB;
        List<String> codecs = List.of(arguments[4].split(",", -1));

        try (ServerProcess source = KafkaProcess.start(
                        KafkaProcess.Setup.forBenchmark(home.resolve("lib/tools"), "1g"),
                        work.resolve("kafka"),
                        Map.of());
                ServerProcess target = FreshetProcess.forBenchmark(
                        home, work, Ports.free(), Ports.free(), Map.of(), List.of("--override=undo.retention.ms=0"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", target.bootstrap()))) {
            LinkBench bench = new LinkBench(home, work, source, target, admin, records);
            MirrorMaker mirror = new MirrorMaker(Path.of(arguments[1]), work, source.bootstrap(), target.bootstrap());
            for (String codec : codecs) {
                bench.fill(codec);
            }
            for (int round = 1; round <= Integer.parseInt(arguments[5]); round++) {
                for (String codec : codecs) {
                    bench.copyByLink(codec, round);
                    bench.copyByMirrorMaker(mirror, codec, round);
                }
            }
        }
    }

    /** Writes text of random words to a topic named after the codec, with the producer's default batch size. */
    private void fill(String codec) throws Exception {
        Random random = new Random(1);
        List<String> words = random.longs(64).mapToObj(Long::toHexString).toList();
        StringBuilder text = new StringBuilder();
        while (text.length() < 4 << 20) {
            text.append(words.get(random.nextInt(words.size())))
                    .append('=')
                    .append(random.nextInt(1_000_000))
                    .append(' ');
        }
        byte[] bytes = text.toString().getBytes(US_ASCII);
        Map<String, Object> settings = Map.of("bootstrap.servers", source.bootstrap(), "compression.type", codec);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", source.bootstrap()));
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic(codec, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            awaitRecords(admin, codec, 0);
            for (long i = 0; i < records; i++) {
                int from = random.nextInt(bytes.length - RECORD_BYTES);
                byte[] value = Arrays.copyOfRange(bytes, from, from + RECORD_BYTES);
                var unused = producer.send(new ProducerRecord<>(codec, (int) (i % PARTITIONS), null, value));
            }
            producer.flush();
            awaitRecords(admin, codec, records);
        }
    }

    private void copyByLink(String codec, int round) throws Exception {
        link("create", "--source", source.bootstrap());
        // The copy begins before the command has ended.
        Process add = new ProcessBuilder(linkCommand("add", "--topics", codec))
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("add.log").toFile())
                .start();
        measure("link", codec, round, () -> 0);
        add.waitFor();
        link("delete", "--delete-topics");
    }

    private void copyByMirrorMaker(MirrorMaker mirror, String codec, int round) throws Exception {
        Process process = mirror.start(codec + round, codec, codec);
        try {
            measure(
                    "mirrormaker",
                    codec,
                    round,
                    () -> process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3);
        } finally {
            process.destroyForcibly().waitFor();
        }
        targetAdmin.deleteTopics(List.of(codec)).all().get();
    }

    /** Prints the figures from the first record on, and for the second half, in which JIT compilation matters less. */
    private void measure(String tool, String codec, int round, DoubleSupplier toolCpu) throws Exception {
        List<Sample> samples = new ArrayList<>();
        long start = System.nanoTime();
        for (long copied = 0; copied < records; pause(start, "The copy by " + tool)) {
            copied = stored(codec);
            if (copied > 0) {
                samples.add(new Sample(System.nanoTime(), copied, target.cpuSeconds(), toolCpu.getAsDouble()));
            }
        }
        Sample last = samples.get(samples.size() - 1);
        Sample middle = samples.stream()
                .filter(sample -> sample.records() >= records / 2)
                .findFirst()
                .orElseThrow();
        System.out.printf(
                "round %d %-5s %-11s | all: %s | second half: %s | %d records, load %.1f%n",
                round,
                codec,
                tool,
                figures(samples.get(0), last),
                figures(middle, last),
                last.records(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    private static String figures(Sample from, Sample to) {
        double mib = (double) (to.records() - from.records()) / RECORDS_PER_MIB;
        double broker = (to.brokerCpu() - from.brokerCpu()) * 1024 / mib;
        double tool = (to.toolCpu() - from.toolCpu()) * 1024 / mib;
        return "%6.1f MiB/s, CPU %5.1f s/GiB (broker %4.1f)"
                .formatted(mib * 1e9 / (to.nanos() - from.nanos()), broker + tool, broker);
    }

    private static void awaitRecords(Admin admin, String topic, long expected) throws Exception {
        long start = System.nanoTime();
        while (count(admin, topic) != expected) {
            pause(start, "Filling " + topic);
        }
    }

    private static void pause(long start, String activity) throws IOException, InterruptedException {
        if (System.nanoTime() - start > TIMEOUT_NANOS) {
            throw new IOException(activity + " timed out. See the logs in the work directory.");
        }
        Thread.sleep(POLL_MS);
    }

    /** The records in Freshet, or -1. A consumer's end offsets would be those of the source. */
    private long stored(String topic) throws IOException {
        ListOffsetsTopic wanted = new ListOffsetsTopic().setName(topic);
        for (int i = 0; i < PARTITIONS; i++) {
            wanted.partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(i)
                            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
        var request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTopics(List.of(wanted));
        try (DirectConnection connection = new DirectConnection(target.bootstrap(), Duration.ofSeconds(30))) {
            var response = (ListOffsetsResponseData) connection.sendRequest(ApiKeys.LIST_OFFSETS, (short) 5, request);
            var ends = response.topics().get(0).partitions().stream()
                    .mapToLong(end -> end.offset())
                    .summaryStatistics();
            return ends.getMin() < 0 ? -1 : ends.getSum();
        }
    }

    /** The sum of the end offsets, or -1 if the topic does not exist yet. */
    private static long count(Admin admin, String topic) throws InterruptedException {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int i = 0; i < PARTITIONS; i++) {
            ends.put(new TopicPartition(topic, i), OffsetSpec.latest());
        }
        try {
            if (!admin.listTopics().names().get().contains(topic)) {
                return -1;
            }
            return admin.listOffsets(ends).all().get().values().stream()
                    .mapToLong(end -> end.offset())
                    .sum();
        } catch (ExecutionException notYet) {
            return -1;
        }
    }

    private void link(String command, String... options) throws IOException, InterruptedException {
        Commands.run(linkCommand(command, options), Map.of(), work.resolve("link.log"));
    }

    private List<String> linkCommand(String command, String... options) {
        List<String> line = new ArrayList<>(List.of(
                home.resolve("bin/freshet").toString(),
                "link",
                command,
                "old",
                "--bootstrap-server",
                target.bootstrap()));
        line.addAll(List.of(options));
        return line;
    }
}
