// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.metadata.DirectoryOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which object store a command is about. */
final class StoreOption {
    @Option(
            names = "--bucket",
            paramLabel = "URI",
            description = "The object store: s3://name?endpoint=…&region=…&pathStyle=true, gs://name/prefix,"
                    + " abfss://container@account.dfs.core.windows.net/prefix or file:///directory.")
    @Nullable
    String bucket;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Use the object store configured in this server.properties file.")
    @Nullable
    Path config;

    StoreOption() {}

    /** The store that the options name; empty if they name none. */
    Optional<String> uri() {
        if (bucket != null) {
            return Optional.of(bucket);
        }
        if (config == null) {
            return Optional.empty();
        }
        ServerConfig server = ServerConfig.load(config, Map.of());
        ProxyFallback.setAllowed(DirectoryOrigin.isEarlierRelease(server.metadataDirectory()));
        return Optional.of(server.storageUri());
    }

    /** The same for a command that cannot do without. */
    String required() {
        return uri().orElseThrow(() -> new FreshetException(
                ErrorKind.INVALID, "No object store is specified; use --bucket URI or --config FILE"));
    }

    /** The store in the data directory of {@code freshet up}, if it has one. */
    static Optional<String> inDirectory(Path data) {
        Path objects = data.toAbsolutePath().normalize().resolve("objects");
        return Files.isDirectory(objects) ? Optional.of(objects.toUri().toString()) : Optional.empty();
    }
}
