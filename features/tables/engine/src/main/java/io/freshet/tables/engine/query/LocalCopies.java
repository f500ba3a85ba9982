// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;

/**
 * Exposes table files under simple names in one directory, by linking local files and copying those in an object store. The caller deletes
 * the directory.
 */
final class LocalCopies {
    private static final String FILE_SCHEME = "file:";
    private static final int BYTES_PER_MB = 1 << 20;

    private final Path directory;
    private final long maxBytes;
    private long copiedBytes;
    private int count;

    /** @param maxBytes of all copies */
    LocalCopies(Path directory, long maxBytes) {
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    /** INVALID if all files together are more than may be copied; so nothing is copied in vain. */
    void requireRoom(Table table, List<DataFile> files) {
        long wanted = files.stream()
                .filter(file -> !isLocal(file.location()))
                .mapToLong(DataFile::fileSizeInBytes)
                .sum();
        if (copiedBytes + wanted > maxBytes) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The files of " + table.name() + " take up " + megabytes(wanted)
                            + " MB in the object store, but a query copies at most " + megabytes(maxBytes)
                            + " MB; increase --max-copy-mb, or use a query engine that reads the object store "
                            + "directly");
        }
    }

    private static long megabytes(long bytes) {
        return (bytes + BYTES_PER_MB - 1) / BYTES_PER_MB;
    }

    /** A path at which the file can be read now. */
    Path of(Table table, DataFile file) {
        Path here = newPath("parquet");
        try {
            if (isLocal(file.location())) {
                Path original = Path.of(path(file.location()));
                if (!Files.isReadable(original)) {
                    throw new FreshetException(
                            ErrorKind.INVALID,
                            "The file " + original + " of " + table.name()
                                    + " cannot be read from here because the cluster stores its tables in a local "
                                    + "directory; run the query on the cluster's machine as a user who can read that "
                                    + "directory");
                }
                Files.createSymbolicLink(here, original);
            } else {
                copiedBytes += file.fileSizeInBytes();
                try (InputStream from = table.io().newInputFile(file).newStream()) {
                    Files.copy(from, here);
                }
            }
            return here;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy " + file.location() + " to " + here + ": " + e.getMessage(), e);
        }
    }

    /** A file that is not there yet. */
    Path newPath(String ending) {
        count++;
        return directory.resolve(count + "." + ending);
    }

    private static boolean isLocal(String location) {
        return location.startsWith(FILE_SCHEME) || location.startsWith("/");
    }

    private static String path(String location) {
        String path = location.startsWith(FILE_SCHEME) ? location.substring(FILE_SCHEME.length()) : location;
        return path.startsWith("//") ? path.substring(2) : path;
    }
}
