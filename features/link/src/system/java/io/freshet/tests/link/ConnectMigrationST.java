// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.KafkaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Connect copies a file through a topic while it moves from Apache Kafka to Freshet. Only its bootstrap servers change. */
@LongRun
@Slow.Link
class ConnectMigrationST {
    private final List<String> lines = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @SuppressWarnings("try") // A restarted worker needs no requests.
    void aWorkerMovesWithItsInternalTopics() throws Exception {
        try (KafkaProcess source = KafkaProcess.start(directory.resolve("kafka"), Map.of("authorizer.class.name", ""));
                LinkedCluster cluster = new LinkedCluster(
                        directory.resolve("freshet"), 1, Map.of("group.initial.rebalance.delay.ms", "0"))) {
            String topic = source.createTopic("lines", 1, Map.of());
            try (ConnectProcess worker = new ConnectProcess(directory, source.bootstrap())) {
                worker.createConnector(
                        "in",
                        Map.of("connector.class", "FileStreamSource", "topic", topic, "file", input().toString()));
                worker.createConnector(
                        "out",
                        Map.of("connector.class", "FileStreamSink", "topics", topic, "file", output().toString()));
                copyMoreLines();
            }

            LinkCommandLine link = new LinkCommandLine(cluster.bootstrap());
            link.succeed("create", "--source", source.bootstrap());
            link.succeed("add", "--topics", "connect-.*|" + topic, "--groups", "connect-.*");
            link.awaitStatus("connect-configs", "connect-offsets", "connect-status");
            try (ConnectProcess ignored = new ConnectProcess(directory, cluster.bootstrap())) {
                copyMoreLines();
                link.succeed("switch", "--quiet-period", "1s");
                copyMoreLines();
                link.succeed("finish");
                link.succeed("delete");
            }

            source.kill();
            try (ConnectProcess ignored = new ConnectProcess(directory, cluster.bootstrap())) {
                copyMoreLines();
            }
        }
    }

    /** A connector that has lost its offsets starts over, so the output would have duplicates. */
    private void copyMoreLines() throws IOException {
        List<String> more = IntStream.range(lines.size(), lines.size() + 100)
                .mapToObj(number -> "line " + number)
                .toList();
        lines.addAll(more);
        Files.write(input(), more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        LinkCommandLine.eventually(
                () -> assertThat(Files.readAllLines(output())).isEqualTo(lines));
    }

    private Path input() {
        return directory.resolve("input.txt");
    }

    private Path output() {
        return directory.resolve("output.txt");
    }
}
