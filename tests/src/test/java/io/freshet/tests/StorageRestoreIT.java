// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.storage.StorageCommand;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code freshet storage restore} with an outdated mirror, and next to a running cluster. */
@Timeout(120)
class StorageRestoreIT {
    private static final String TOPIC = "log";
    /** More than {@link EmbeddedServer} collects before it uploads. */
    private static final int RECORDS_PER_UPLOAD = 5;

    private final Map<String, String> settings = new HashMap<>();

    @TempDir
    Path directory;

    private Path bucket;
    private Path image;

    @BeforeEach
    void configure() throws IOException {
        bucket = Files.createDirectory(directory.resolve("bucket"));
        image = directory.resolve("image");
        String controller = "127.0.0.1:" + Ports.free();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + controller);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", controller);
        settings.put("storage.uri", bucket.toUri().toString());
        settings.put("storage.upload.interval.ms", "600000");
        settings.put("wal.s3.puts.per.second", "1000");
    }

    @Test
    void uploadsAfterTheEndOfTheMirrorAreNotAssumedToBeInTheBlockWal() throws Exception {
        try (EmbeddedServer server = start("lost");
                KafkaProducer<byte[], byte[]> producer = producer(server)) {
            send(producer, 1);
            copy("meta");
            upload(producer);
            copy("data");
            Path first = image;
            image = directory.resolve("later");
            copy(first, "meta");
            upload(producer);
            upload(producer);
            copy("data");

            assertThat(restore(first, "first").output())
                    .contains("Lost unless the broker's block WAL still has them: log-0")
                    .doesNotContain("No record");
        }
        Result rejected = restore(image, "later-data");
        assertThat(rejected.code()).isNotZero();
        assertThat(rejected.output())
                .contains("log-0: the mirror lacks the metadata", "in flight", "--accept-loss", "fsck --rebuild");
        assertThat(restore(image, "later-data", "--accept-loss").output())
                .contains("Lost unless the broker's block WAL still has them: log-0")
                .doesNotContain("Lost: ");
    }

    @Test
    void aMirrorThatWasTurnedOffIsRestoredOnlyWithAcceptLossAndThePrintedStepsStartTheNode() throws Exception {
        settings.put("wal.lanes", "s3");
        settings.put("wal.lane", "s3");
        try (EmbeddedServer server = start("lost");
                KafkaProducer<byte[], byte[]> producer = producer(server);
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            send(producer, 1);
            AlterConfigOp off = new AlterConfigOp(new ConfigEntry("metadata.mirror", "off"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(off)))
                    .all()
                    .get();
            Path firstSlot = files(bucket.resolve("wal")).get(0);
            await().atMost(Duration.ofSeconds(60)).pollInSameThread().until(() -> {
                upload(producer);
                return !Files.exists(firstSlot);
            });
            for (int i = 0; i < 20; i++) {
                send(producer, 1);
            }
            copy("");
        }
        Result rejected = restore(image, "restored");
        assertThat(rejected.code()).isNotZero();
        assertThat(rejected.output()).contains("metadata.mirror was set to off", "log-0: the mirror lacks");

        Result accepted = restore(image, "restored", "--accept-loss");
        String uri = image.toUri().toString();
        assertThat(Pattern.compile("end-wal (\\S+)").matcher(accepted.output()).results())
                .as(accepted.output())
                .singleElement()
                .matches(key -> storage("end-wal", key.group(1), "--bucket", uri, "--accept-loss")
                                .code()
                        == 0);
        settings.put("storage.uri", uri);
        try (EmbeddedServer server = start("restored");
                KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            send(producer, 1);
            assertThat(server.text("/metrics")).containsPattern("freshet_metadata_mirror_active\\S* 1");
        }
    }

    @Test
    void anotherControllerDoesNotReplaceARunningSingleVoter() throws Exception {
        try (EmbeddedServer server = start("running")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            settings.put("node.id", "2");
            settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + Ports.free());

            Result result = run(bucket, "second");

            assertThat(result.code()).isNotZero();
            assertThat(result.output()).contains("is running");
        }
    }

    private record Result(int code, String output) {}

    private EmbeddedServer start(String data) {
        return EmbeddedServer.start(directory.resolve(data), settings);
    }

    private static KafkaProducer<byte[], byte[]> producer(EmbeddedServer server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic(TOPIC, 1, Map.of());
        return clients.producer(Map.of());
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, int sizeBytes) throws Exception {
        producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[sizeBytes])).get();
    }

    private void upload(KafkaProducer<byte[], byte[]> producer) throws Exception {
        int objects = files(bucket.resolve("data")).size();
        for (int i = 0; i < RECORDS_PER_UPLOAD; i++) {
            send(producer, 900_000);
        }
        await().ignoreExceptions().until(() -> files(bucket.resolve("data")).size() > objects);
        await("a marker of the upload")
                .ignoreExceptions()
                .until(() -> files(bucket.resolve("sweep")).stream()
                        .anyMatch(file -> file.toString().contains("/ids/")));
    }

    /** Restores from a copy of the bucket, which no running controller uses. */
    private Result restore(Path store, String data, String... options) throws IOException {
        return run(
                store,
                data,
                Stream.concat(Stream.of("--assume-stopped"), Stream.of(options)).toArray(String[]::new));
    }

    private Result run(Path store, String data, String... options) throws IOException {
        Map<String, String> values = new HashMap<>(settings);
        values.put("storage.uri", store.toUri().toString());
        values.put("log.dirs", directory.resolve(data).toString());
        Path config = Files.write(
                directory.resolve("server.properties"),
                values.entrySet().stream().map(Object::toString).toList());
        List<String> arguments = new ArrayList<>(List.of("restore", "--config", config.toString()));
        arguments.addAll(List.of(options));
        return storage(arguments.toArray(String[]::new));
    }

    private static Result storage(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = new CommandLine(new StorageCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        return new Result(code, output.toString());
    }

    private void copy(String prefix) throws IOException {
        copy(bucket, prefix);
    }

    private void copy(Path store, String prefix) throws IOException {
        for (Path file : files(store.resolve(prefix))) {
            Path copy = image.resolve(store.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            try {
                Files.copy(file, copy);
            } catch (NoSuchFileException e) {
                // the running server has deleted it
            }
        }
    }

    /** The objects below {@code directory}. Lists again if the running server deletes a file meanwhile. */
    private static List<Path> files(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                return files(directory);
            }
            throw e;
        }
    }
}
