// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Files of tables on a local disk, named by {@code file:} addresses or paths. What was closed survives a power failure. */
class LocalFiles implements SupportsPrefixOperations {
    private static final String SCHEME = "file:";

    @Override
    public InputFile newInputFile(String location) {
        return NamedInput.of(location, file(location));
    }

    @Override
    public OutputFile newOutputFile(String location) {
        return new SyncedFile(location, file(location).toPath());
    }

    @Override
    public void deleteFile(String location) {
        Path path = file(location).toPath();
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete " + path, e);
        }
    }

    @Override
    public Iterable<FileInfo> listPrefix(String prefix) {
        try (Stream<Path> files = Files.walk(file(prefix).toPath())) {
            List<FileInfo> found = new ArrayList<>();
            for (Path path : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
                found.add(new FileInfo(
                        location(path),
                        Files.size(path),
                        Files.getLastModifiedTime(path).toMillis()));
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot list " + prefix, e);
        }
    }

    @Override
    public void deletePrefix(String prefix) {
        listPrefix(prefix).forEach(file -> deleteFile(file.location()));
    }

    /** As other engines have it: a scheme, and the path as it is, with its spaces. */
    static String location(Path path) {
        return SCHEME + "//" + path;
    }

    private static File file(String location) {
        return new File(location.startsWith(SCHEME) ? location.substring(SCHEME.length()) : location);
    }
}
