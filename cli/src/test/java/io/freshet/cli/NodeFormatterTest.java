// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.MetadataFormat.Voter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFormatterTest {
    private static final String CLUSTER = "MkU3OEVBNTcwNTJENDM2Qg";

    @TempDir
    Path directory;

    /** As in Kafka 3, each node is formatted separately with its own file, which an editor saved in Latin-1. */
    @Test
    void votersOfAFileOfKafka3AgreeOnEachOther() throws IOException {
        for (int id = 1; id <= 3; id++) {
            Path file = Files.write(
                    directory.resolve("node-" + id + ".properties"),
                    ("# größe\nprocess.roles=broker,controller\nnode.id=" + id + "\nlisteners=PLAINTEXT://:"
                                    + (9092 + 10 * id)
                                    + ",CONTROLLER://:" + (9093 + 10 * id) + "\ncontroller.listener.names=CONTROLLER\n"
                                    + "controller.quorum.voters=1@localhost:9103,2@localhost:9113,3@localhost:9123\nlog.dirs="
                                    + directory.resolve("data-" + id) + "\n")
                            .getBytes(StandardCharsets.ISO_8859_1));

            KafkaStorage.run(List.of("format", "-t", CLUSTER, "-c", file.toString()));

            List<Voter> voters =
                    NodeFormatter.votersOf(ServerConfig.load(file, Map.of()).quorum(), CLUSTER);
            assertThat(voters).extracting(Voter::controllerPort).containsExactly(9103, 9113, 9123);
            assertThat(Files.readString(directory.resolve("data-" + id).resolve("meta.properties")))
                    .contains("node.id=" + id)
                    .contains("directory.id=" + voters.get(id - 1).directoryId());
        }
        assertThat(NodeFormatter.votersOf(
                                ServerConfig.load(directory.resolve("node-1.properties"), Map.of())
                                        .quorum(),
                                "another")
                        .get(0)
                        .directoryId()
                        .toString())
                .isNotIn(Files.readString(directory.resolve("data-1").resolve("meta.properties")));
    }

    @Test
    void aFileWhereADirectoryShouldBeIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");
        ServerConfig config = ServerConfig.of(UpCommand.settings(file.resolve("data"), 0, 0));

        assertThatThrownBy(() -> NodeFormatter.format(config, CLUSTER)).hasMessageContaining(file + " is a file");
    }
}
