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

/** A folder for what a query needs meanwhile. It is gone when this is closed, and when the process is told to stop. */
final class QueryFolder implements AutoCloseable {
    private final Path path;

    private QueryFolder(Path path) {
        this.path = path;
    }

    static QueryFolder create() {
        try {
            QueryFolder folder = new QueryFolder(Files.createTempDirectory("freshet-query"));
            Runtime.getRuntime().addShutdownHook(Threads.newThread("query-folder", folder::close));
            return folder;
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
            // Nothing of the user's is in it, and the system empties its folder for such files.
            path.toFile().deleteOnExit();
        }
    }
}
