// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What tests do to folders. */
final class Directories {
    private Directories() {}

    /** Deletes a folder and all that is in it. */
    static void delete(Path folder) throws IOException {
        List<Path> all;
        try (Stream<Path> found = Files.walk(folder)) {
            all = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.delete(path);
        }
    }

    /**
     * Copies a folder while its server runs: what a crash would leave, since each file is written so that it can be read after one.
     * Files that vanish meanwhile are left out.
     */
    static void copyAlive(Path from, Path to) throws IOException {
        for (Path path : walkAlive(from)) {
            Path target = to.resolve(from.relativize(path).toString());
            try {
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            } catch (NoSuchFileException e) {
                assertThat(path).as("a file that its server has deleted").doesNotExist();
            }
        }
    }

    /** Lists a directory and everything below it while its server runs. {@link Files#walk} fails if an entry vanishes, so it is retried. */
    static List<Path> walkAlive(Path directory) throws IOException {
        while (true) {
            try (Stream<Path> found = Files.walk(directory)) {
                return found.toList();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
    }
}
