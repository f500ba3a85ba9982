// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.server.admission.ClusterOrigin;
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

    /** The store that the options name; empty if they name none. Call it before opening any store, because it selects the routes. */
    Optional<String> uri() {
        Optional<String> uri = named();
        uri.ifPresent(ClusterOrigin::selectRoutes);
        return uri;
    }

    /** The same, with the store of a running cluster as the default. */
    String uriOr(String clusterUri) {
        String uri = named().orElse(clusterUri);
        ClusterOrigin.selectRoutes(uri);
        return uri;
    }

    private Optional<String> named() {
        if (bucket != null) {
            return Optional.of(bucket);
        }
        return config == null
                ? Optional.empty()
                : Optional.of(ServerConfig.load(config, Map.of()).storageUri());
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
