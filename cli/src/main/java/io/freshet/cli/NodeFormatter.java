// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataFormat.Beginning;
import io.freshet.metadata.MetadataFormat.Voter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Gives a node's metadata directory its identity. */
final class NodeFormatter {
    private NodeFormatter() {}

    /** Formats the directory of {@code config} as the only voter of {@code clusterId}, and returns that id. */
    static String format(ServerConfig config, String clusterId) {
        format(config, clusterId, standalone(config), Beginning.DEFAULT);
        return clusterId;
    }

    /** Formats the directory of {@code config}; a node that is not among {@code voters} learns everything from them. */
    static void format(ServerConfig config, String clusterId, List<Voter> voters, Beginning beginning) {
        requireDirectory(config.metadataDirectory());
        if (voters.stream().anyMatch(voter -> voter.nodeId() == config.nodeId())) {
            MetadataFormat.format(
                    config.metadataDirectory(),
                    clusterId,
                    config.nodeId(),
                    config.quorum().listenerName(),
                    voters,
                    beginning);
        } else {
            MetadataFormat.formatObserver(config.metadataDirectory(), clusterId, config.nodeId(), randomId());
        }
    }

    private static void requireDirectory(Path directory) {
        for (Path path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
            if (Files.isRegularFile(path)) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Cannot use the directory " + directory + " from log.dirs: " + path
                                + " is a file; specify another directory");
            }
        }
    }

    /** The node itself as the first voter. */
    static List<Voter> standalone(ServerConfig config) {
        QuorumSettings quorum = config.quorum();
        if (!quorum.isController()) {
            throw new FreshetException(ErrorKind.INVALID, "You can only use --standalone on a controller.");
        }
        String host = quorum.advertisedHost().isEmpty() ? "localhost" : quorum.advertisedHost();
        return List.of(new Voter(config.nodeId(), randomId(), host, quorum.advertisedPort()));
    }

    /**
     * The voters in {@code controller.quorum.voters}. Each is formatted separately and must compute the same list, so a voter's directory
     * id is derived from the cluster id and its node id.
     */
    static List<Voter> votersOf(QuorumSettings quorum, String clusterId) {
        return quorum.firstVoters().stream()
                .map(voter ->
                        new Voter(voter.nodeId(), directoryId(clusterId, voter.nodeId()), voter.host(), voter.port()))
                .toList();
    }

    private static Uuid directoryId(String clusterId, int nodeId) {
        UUID named = UUID.nameUUIDFromBytes(("voter " + nodeId + " of " + clusterId).getBytes(StandardCharsets.UTF_8));
        return new Uuid(named.getMostSignificantBits(), named.getLeastSignificantBits());
    }

    /** The voters of {@code id@host:port:directory,…}. */
    static List<Voter> initialControllers(String list) {
        try {
            return Voter.parse(list);
        } catch (IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid --initial-controllers: " + e.getMessage()
                            + "; expected a comma-separated list of id@host:port:directory-id",
                    e);
        }
    }

    private static Uuid randomId() {
        UUID random = Randomness.secure().nextUuid();
        return new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
    }
}
