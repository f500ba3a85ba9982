// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.client;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a Kafka client finds the cluster and logs in. */
public final class ClientConfig {
    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A Kafka client properties file, for example with authentication settings.")
    @Nullable
    public Path file;

    @SuppressWarnings("NullAway.Init")
    public ClientConfig() {}

    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    public Map<String, Object> settings(String bootstrap) {
        return ClientFile.read(file).forKafka(bootstrap);
    }
}
