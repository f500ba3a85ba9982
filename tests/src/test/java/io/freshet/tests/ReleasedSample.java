// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/** A data directory written by an earlier release, with text files that describe its content. See its {@code README.txt}. */
record ReleasedSample(Path directory) {
    /** Unpacks {@code released/COMMIT.tar.xz} from the test resources into a new directory in {@code parent}. */
    static ReleasedSample unpack(String commit, Path parent) throws IOException, InterruptedException {
        String name = commit + ".tar.xz";
        Path archive = parent.resolve(name);
        try (InputStream resource = ReleasedSample.class.getResourceAsStream("/released/" + name)) {
            Files.copy(Objects.requireNonNull(resource, name), archive);
        }
        Path directory = Files.createDirectory(parent.resolve("released-" + commit));
        Command tar = Command.exec(60, Map.of(), List.of("tar", "xJf", archive.toString(), "-C", directory.toString()));
        assertThat(tar.code()).as(tar.errors()).isZero();
        return new ReleasedSample(directory);
    }

    List<String> lines(String file) throws IOException {
        List<String> lines = Files.readAllLines(directory.resolve(file));
        assertThat(lines).as(file).isNotEmpty();
        return lines;
    }

    /** Parses a file with lines of the form {@code topic:partition:offset}. */
    Map<TopicPartition, Long> offsets(String file) throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (String line : lines(file)) {
            String[] fields = line.split(":", -1);
            offsets.put(new TopicPartition(fields[0], Integer.parseInt(fields[1])), Long.parseLong(fields[2]));
        }
        return offsets;
    }
}
