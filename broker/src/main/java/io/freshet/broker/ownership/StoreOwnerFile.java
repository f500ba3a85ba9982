// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The file {@code store.owner} in a metadata directory: the cluster id that the object store named when this directory was used
 * with it last, and a line feed. A directory that was rebuilt from a store begins with the store's former owner, whose heir it is. Without the
 * file nothing is remembered, which is no error.
 */
public final class StoreOwnerFile {
    private static final String FILE = "store.owner";

    private StoreOwnerFile() {}

    public static Optional<String> load(Path directory) {
        try {
            return Optional.of(Files.readString(directory.resolve(FILE)).strip())
                    .filter(id -> !id.isEmpty());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed("read", directory, e);
        }
    }

    /** Durable when this returns. */
    public static void save(Path directory, String clusterId) {
        Path written = directory.resolve(FILE + ".tmp");
        try {
            try (FileChannel file = FileChannel.open(
                    written,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                file.write(StandardCharsets.UTF_8.encode(clusterId + "\n"));
                file.force(true);
            }
            Files.move(written, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw failed("write", directory, e);
        }
    }

    private static FreshetException failed(String what, Path directory, IOException e) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot " + what + " " + directory.resolve(FILE) + ": " + e
                        + ". Check the disk and the directory permissions.",
                e);
    }
}
