// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

public final class Directories {
    private Directories() {}

    /** Deletes a directory recursively. */
    static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> found = Files.walk(directory)) {
            all = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.delete(path);
        }
    }

    /**
     * Copies a directory while its server is running. The result is equivalent to a crash, because every file is written to be readable
     * after one. Files that are deleted during the copy are skipped.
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

    /** Returns the bytes of a file as ISO 8859-1 text, or nothing if its server has deleted it. */
    static String readAlive(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    /** Lists a directory and everything below it while its server runs. {@link Files#walk} fails if an entry vanishes, so it is retried. */
    public static List<Path> walkAlive(Path directory) throws IOException {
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
