// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.follow.ManifestFollower;
import io.freshet.metadata.log.RaftLogSettings;
import io.freshet.metadata.mirror.MirrorSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;

/** Three voters in one process that elect quickly. */
final class TestQuorum implements AutoCloseable {
    private static final int FIRST_PORT = 9093;

    /** A fetch waits half a second for news: with a shorter time-out a quorum at rest would elect all the time. */
    private static final Map<String, String> QUICK = Map.of(
            "controller.quorum.election.timeout.ms", "300",
            "controller.quorum.fetch.timeout.ms", "1000",
            "controller.quorum.election.backoff.max.ms", "100");

    private final Path directory;
    private final BiFunction<String, Integer, Optional<MirrorSettings>> mirrors;
    private final LocalRaftNetwork raft = new LocalRaftNetwork();
    private final LocalCommandNetwork commands = new LocalCommandNetwork();

    /** For the nodes that start from now on. */
    final Map<String, String> settings = new TreeMap<>(QUICK);

    /** Those that run. */
    final Map<Integer, TestNode> nodes = new TreeMap<>();

    /** @param mirrors the mirror of a node, by cluster ID and node ID */
    TestQuorum(Path directory, BiFunction<String, Integer, Optional<MirrorSettings>> mirrors) {
        this.mirrors = mirrors;
        this.directory = directory;
    }

    /** Formats and starts all; returns when each knows a leader. */
    static TestQuorum start(Path directory, FreshetVersion.Range versions) {
        return new TestQuorum(directory, (clusterId, id) -> Optional.empty()).formatAndOpen(versions);
    }

    TestQuorum formatAndOpen(FreshetVersion.Range versions) {
        String clusterId = MetadataFormat.newClusterId(Randomness.secure());
        List<Voter> voters = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            voters.add(new Voter(id, Uuid.randomUuid(), "localhost", port(id)));
        }
        for (int id = 1; id <= 3; id++) {
            MetadataFormat.format(directory(id), clusterId, id, RaftLogSettings.CONTROLLER_LISTENER, voters);
        }
        for (int id = 1; id <= 3; id++) {
            open(id, versions);
        }
        nodes.values().forEach(node -> TestNode.get(node.node.ready()));
        return this;
    }

    private Path directory(int id) {
        return directory.resolve("node-" + id);
    }

    private static int port(int id) {
        return FIRST_PORT + id;
    }

    private static String address(int id) {
        return "localhost:" + port(id);
    }

    /** Starts one that does not run. */
    TestNode open(int id, FreshetVersion.Range versions) {
        MetadataNodeConfig config =
                TestNode.voterConfig(directory(id), id, port(id), settings).withVersions(versions);
        TestNode node = TestNode.vote(
                config,
                new QuorumLink(
                        List.of(address(1), address(2), address(3)), raft.channel(), Optional.of(commands.routing())),
                mirrors.apply(MetadataFormat.clusterId(directory(id)), id));
        nodes.put(id, node);
        raft.join(address(id), node.node);
        commands.join(id, node.node);
        return node;
    }

    /** Starts a stopped voter as a broker-only node. */
    TestNode openWithoutControllerRole(int id) {
        TestNode node = TestNode.follow(
                TestNode.voterConfig(directory(id), id, port(id), settings),
                new QuorumLink(
                        List.of(address(1), address(2), address(3)), raft.channel(), Optional.of(commands.routing())),
                new ManifestFollower.Settings(0, 100));
        nodes.put(id, node);
        return node;
    }

    long logBytes(int id) throws IOException {
        return Files.size(directory(id).resolve("__cluster_metadata-0/00000000000000000000.log"));
    }

    TestNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    void closeListener(int id) {
        raft.leave(address(id));
    }

    void stop(int id) {
        Objects.requireNonNull(nodes.remove(id)).close(); // others hear from it that they are to elect
        raft.leave(address(id));
        commands.leave(id);
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
        commands.close();
    }
}
