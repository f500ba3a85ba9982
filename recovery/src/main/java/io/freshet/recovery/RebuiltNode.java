// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The only node of a rebuilt cluster.
 *
 * @param directory its metadata directory
 * @param settings its configuration, including defaults
 * @param walStores the URIs of the WAL stores in its configuration
 */
public record RebuiltNode(
        Path directory,
        int nodeId,
        String controllerListener,
        String controllerHost,
        int controllerPort,
        Map<String, ?> settings,
        List<String> walStores) {

    /** A node for {@code freshet up}. */
    public static RebuiltNode local(Path directory, int nodeId) {
        if (nodeId < 0) {
            throw new FreshetException(ErrorKind.INVALID, "--node-id must not be negative, but is " + nodeId);
        }
        return new RebuiltNode(
                directory,
                nodeId,
                "CONTROLLER",
                "localhost",
                9093,
                KafkaSettings.DEFINITION.defaultValues(),
                List.of());
    }

    /** The node of a {@code server.properties} file. */
    public static RebuiltNode of(ServerConfig config) {
        QuorumSettings quorum = config.quorum();
        if (!quorum.isController() || !quorum.isBroker()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "A rebuilt cluster starts with one node, which is its only voter and leads all partitions; use a"
                            + " configuration with process.roles=broker,controller");
        }
        return new RebuiltNode(
                config.metadataDirectory(),
                config.nodeId(),
                quorum.listenerName(),
                quorum.advertisedHost().isEmpty() ? "localhost" : quorum.advertisedHost(),
                quorum.advertisedPort(),
                config.kafka().values(),
                Stream.concat(config.wal().uris().s3().stream(), config.wal().uris().express().stream())
                        .toList());
    }

    /** Omits the settings, which can contain secrets. */
    @Override
    public String toString() {
        return "node " + nodeId + " in " + directory;
    }
}
