// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.storage.StorageCommand;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.backup.Backup;
import io.freshet.server.quorum.ObjectMirrorStore;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine;

/** Single nodes, their stores and a backup in one directory. The node NAME has the directory NAME and the store NAME-store. */
final class BackupFixture {
    final Map<String, String> settings = new HashMap<>();
    private final Path directory;

    record Result(int code, String output) {
        String success() {
            assertThat(code).as(output).isZero();
            return output;
        }

        String failure() {
            assertThat(code).as(output).isNotZero();
            return output;
        }
    }

    BackupFixture(Path directory) throws IOException {
        this.directory = directory;
        String controller = "127.0.0.1:" + Ports.free();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + controller);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", controller);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
        settings.put("registry.access", "write");
        settings.put("undo.retention.ms", "0");
        settings.put("storage.upload.interval.ms", "200");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("share.coordinator.state.topic.num.partitions", "1");
    }

    String uri(String name) {
        return "file://" + directory.resolve(name);
    }

    EmbeddedServer start(String node) {
        return EmbeddedServer.start(directory.resolve(node), settingsOf(node));
    }

    private Map<String, String> settingsOf(String node) {
        Map<String, String> values = new HashMap<>(settings);
        values.put("storage.uri", uri(node + "-store"));
        values.put("log.dirs", directory.resolve(node).toString());
        return values;
    }

    Backup openBackup(Clock clock) {
        return Backup.open(uri("original-store"), uri("backup"), directory, clock);
    }

    Result backup(String... options) {
        return run(List.of("backup", "--bucket", uri("original-store"), "--to", uri("backup")), options);
    }

    Result restore(String node, String... options) throws IOException {
        return run(List.of("restore", "--config", config(node).toString(), "--from", uri("backup")), options);
    }

    Path config(String node) throws IOException {
        return Files.write(
                directory.resolve("server.properties"),
                settingsOf(node).entrySet().stream().map(Object::toString).toList());
    }

    Result run(String... arguments) {
        return run(List.of(), arguments);
    }

    private static Result run(List<String> arguments, String... more) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = new CommandLine(new StorageCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.concat(arguments.stream(), Stream.of(more)).toArray(String[]::new));
        return new Result(code, output.toString());
    }

    /** Waits until the mirror of the node "original" has the commits of all acknowledged records. */
    void awaitMirrored(Admin admin) throws Exception {
        Map<TopicPartition, OffsetSpec> all = new HashMap<>();
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        Map<String, TopicDescription> topics =
                admin.describeTopics(names).allTopicNames().get();
        topics.forEach((name, topic) -> topic.partitions()
                .forEach(each -> all.put(new TopicPartition(name, each.partition()), OffsetSpec.latest())));
        var ends = admin.listOffsets(all).all().get();
        String clusterId = admin.describeCluster().clusterId().get();
        try (OpenStore store = OpenStore.open(uri("original-store"));
                MirrorCopy mirror =
                        new MirrorCopy(new ObjectMirrorStore(store.writable()), clusterId, directory.resolve("seen"))) {
            await("the upload of all records")
                    .atMost(Duration.ofSeconds(60))
                    .pollInSameThread()
                    .until(() -> {
                        MirroredState state = mirror.readToEnd();
                        return ends.entrySet().stream()
                                .allMatch(end -> end.getValue().offset()
                                        <= state
                                                .manifests()
                                                .streamId(
                                                        topics.get(end.getKey().topic())
                                                                .topicId(),
                                                        end.getKey().partition())
                                                .stream()
                                                .map(state::endOffset)
                                                .sum());
                    });
        }
    }

    /** The modification time of each object of a store. */
    Map<String, Long> files(String store) throws IOException {
        Path root = directory.resolve(store);
        return Directories.walkAlive(root).stream()
                .filter(Files::isRegularFile)
                .collect(Collectors.toMap(
                        file -> root.relativize(file).toString(),
                        file -> file.toFile().lastModified()));
    }

    /** Copies the objects that {@code to} lacks, with their modification times. */
    void copy(String from, String to) throws IOException {
        for (String key : files(from).keySet()) {
            Path copy = directory.resolve(to).resolve(key);
            if (!Files.exists(copy)) {
                Files.createDirectories(copy.getParent());
                Files.copy(directory.resolve(from).resolve(key), copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
