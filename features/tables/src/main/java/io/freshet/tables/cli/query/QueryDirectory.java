// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A temporary directory for a query. It is deleted on close and on process shutdown. */
final class QueryDirectory implements AutoCloseable {
    private final Path path;

    private QueryDirectory(Path path) {
        this.path = path;
    }

    static QueryDirectory create() {
        try {
            QueryDirectory directory = new QueryDirectory(Files.createTempDirectory("freshet-query"));
            Runtime.getRuntime().addShutdownHook(Threads.newThread("query-folder", directory::close));
            return directory;
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot create a directory in " + System.getProperty("java.io.tmpdir") + " (" + e
                            + "); check the free disk space",
                    e);
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        if (!Files.exists(path)) {
            return;
        }
        try (Stream<Path> all = Files.walk(path)) {
            List<Path> deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
            for (Path one : deepestFirst) {
                Files.deleteIfExists(one);
            }
        } catch (IOException | java.io.UncheckedIOException e) {
            // It contains none of the user's files, and the system cleans its temporary directory.
            path.toFile().deleteOnExit();
        }
    }
}
