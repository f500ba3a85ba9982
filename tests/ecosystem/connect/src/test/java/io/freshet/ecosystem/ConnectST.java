// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file becomes a topic, each line once, and the topic becomes a file, while a broker and then the worker are killed. */
@Expects("Node 2 exited")
class ConnectST {
    private static final int LINES_EACH = 5_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(300);

    @TempDir
    Path directory;

    private final List<String> written = new ArrayList<>();

    @Test
    void eachLineOfAFileIsOnceInTheTopicAndReachesTheOtherFile() throws Exception {
        Path source = Files.createFile(directory.resolve("source.txt"));
        Path sink = directory.resolve("sink.txt");
        try (FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"));
                ConnectWorker worker = ConnectWorker.start(directory.resolve("worker"), brokers.bootstrap())) {
            Topics topics = new Topics(brokers.bootstrap());
            topics.create("lines", 1);
            worker.put(
                    "source",
                    Map.of(
                            "connector.class",
                            "org.apache.kafka.connect.file.FileStreamSourceConnector",
                            "exactly.once.support",
                            "required",
                            "file",
                            source.toString(),
                            "topic",
                            "lines",
                            "batch.size",
                            "100"));
            worker.put(
                    "sink",
                    Map.of(
                            "connector.class",
                            "org.apache.kafka.connect.file.FileStreamSinkConnector",
                            "file",
                            sink.toString(),
                            "topics",
                            "lines"));
            write(source);
            awaitLine(sink, 1);
            brokers.kill(2);
            write(source);
            awaitLine(sink, LINES_EACH + 1);
            worker.killAndStart();
            write(source);
            awaitLine(sink, written.size());
            assertThat(topics.values("lines")).isEqualTo(written);
            // The sink repeats what it wrote and had not committed when it was killed.
            assertThat(Files.readAllLines(sink).stream().distinct()).containsExactlyElementsOf(written);
        }
    }

    private void write(Path source) throws IOException {
        List<String> lines = IntStream.rangeClosed(written.size() + 1, written.size() + LINES_EACH)
                .mapToObj(number -> "line " + number)
                .toList();
        Files.write(source, lines, StandardOpenOption.APPEND);
        written.addAll(lines);
    }

    private static void awaitLine(Path sink, int number) {
        await("line " + number)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> Files.exists(sink) && Files.readAllLines(sink).contains("line " + number));
    }
}
