// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code store.verified} in a metadata directory: the {@code storage.uri} that passed the startup checks of a broker on the
 * replicated WAL. It distinguishes an outage from a mistyped URI. Without it, a start waits for the store, so errors are only logged.
 */
record VerifiedStoreFile(Path directory, String uri) {
    private static final Logger LOG = LoggerFactory.getLogger(VerifiedStoreFile.class);

    static VerifiedStoreFile of(ServerConfig config) {
        return new VerifiedStoreFile(config.metadataDirectory(), config.storageUri());
    }

    private Path file() {
        return directory.resolve("store.verified");
    }

    boolean matches() {
        try {
            return Files.readString(file()).equals(uri + "\n");
        } catch (IOException e) {
            return false;
        }
    }

    void set(boolean isVerified) {
        try {
            if (!isVerified) {
                Files.deleteIfExists(file());
            } else if (!matches()) {
                Files.writeString(file(), uri + "\n");
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}; check the disk: {}", file(), e.toString());
        }
    }
}
