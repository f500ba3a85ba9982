// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode.QuorumParts;
import io.freshet.metadata.control.CommandInputs;
import io.freshet.metadata.follow.ManifestFollower;
import io.freshet.metadata.log.BrokerOnlyChannel;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.log.RaftLogSettings;
import io.freshet.metadata.log.RaftMetadataLog;
import io.freshet.metadata.log.SingleVoterChannel;
import io.freshet.metadata.mirror.CommitPath;
import io.freshet.metadata.mirror.LogMirror;
import io.freshet.metadata.mirror.MirrorHost;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.metadata.mirror.QuorumMirror;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import org.apache.kafka.metadata.properties.MetaProperties;
import org.apache.kafka.raft.NetworkChannel;
import org.rocksdb.RocksDB;

/** Starts metadata nodes. */
public final class MetadataNodes {
    private static final String MANIFESTS = "manifests";
    private static final String LED_MANIFESTS = "led-manifests";

    private MetadataNodes() {}

    /**
     * Loads the database's native library on a thread of its own. That takes a tenth of a second, which a start that calls this
     * first does not wait for; {@link #start} loads it otherwise.
     */
    public static void loadAhead() {
        Threads.newThread("freshet-load-database", RocksDB::loadLibrary).start();
    }

    /**
     * Starts a single-voter quorum on a formatted directory. Returns immediately; {@link MetadataNode#ready()} completes when the node is
     * serving.
     *
     * @throws FreshetException INVALID if the directory is not formatted, or for another node; UNAVAILABLE if another process has it open
     */
    public static QuorumNode start(
            MetadataNodeConfig config, Clock clock, Randomness randomness, MeterRegistry registry) {
        return start(config, Optional.empty(), clock, randomness, registry);
    }

    /**
     * The same with a mirror of the log in the bucket: {@link io.freshet.metadata.mirror.MirrorStart} gives the right to
     * write it. A node whose mirror gets another owner, or is damaged, completes {@link MetadataNode#fault()}.
     *
     * @throws FreshetException also FENCED if the mirror is ahead of the directory
     */
    public static QuorumNode start(
            MetadataNodeConfig config,
            Optional<MirrorSettings> mirror,
            Clock clock,
            Randomness randomness,
            MeterRegistry registry) {
        QuorumLink alone = new QuorumLink(List.of(), new SingleVoterChannel(RaftLogSettings.CONTROLLER_LISTENER));
        return start(config, alone, mirror, clock, randomness, registry);
    }

    /**
     * Starts a node that votes, or may be given a vote later: its peers' requests are to be handed to {@link
     * QuorumNode#handlePeerRequest}, and come to {@code config}'s controller host and port.  A node with a synchronous
     * mirror rejects additional voters.
     *
     * @throws FreshetException as above
     */
    public static QuorumNode start(
            MetadataNodeConfig config,
            QuorumLink link,
            Optional<MirrorSettings> mirror,
            Clock clock,
            Randomness randomness,
            MeterRegistry registry) {
        return open(
                config,
                true,
                link,
                new Process(clock, randomness, registry),
                (host, log) -> mirror.<CommitPath>map(settings -> settings.mode() == MirrorMode.SYNC
                                ? new LogMirror(settings, host, log, clock, registry)
                                : new QuorumMirror(settings, host, log, clock, registry))
                        .orElse(CommitPath.DIRECT));
    }

    /**
     * Starts an observer. It fetches the log and snapshots from the leader, applies them to its own state, and rejects commands with an
     * UNAVAILABLE error that identifies the leader. The directory must have been formatted by {@link MetadataFormat#formatObserver}.
     * Returns immediately; {@link MetadataNode#ready()} completes when the node has caught up.
     *
     * @param voters {@code host:port} of voters to ask first
     * @param ownedChannel carries Raft's requests to the voters; closed with the node
     * @throws FreshetException as {@link #start}
     */
    public static QuorumNode observe(
            MetadataNodeConfig config,
            List<String> voters,
            NetworkChannel ownedChannel,
            Clock clock,
            Randomness randomness,
            MeterRegistry registry) {
        return observe(config, new QuorumLink(voters, ownedChannel), clock, randomness, registry);
    }

    /** The same, with a way for commands to the leader if {@code link} has one. */
    public static QuorumNode observe(
            MetadataNodeConfig config, QuorumLink link, Clock clock, Randomness randomness, MeterRegistry registry) {
        if (link.bootstrapServers().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "An observer of the metadata quorum needs the address of a voter; set"
                            + " controller.quorum.bootstrap.servers");
        }
        Process process = new Process(clock, randomness, registry);
        return open(config, false, link, process, (host, log) -> CommitPath.DIRECT);
    }

    /**
     * Starts an observer for a broker that can never become a voter. It keeps no object state, and only the manifests of the streams led by
     * the broker with its node id, which it fetches from the leader. See {@link MetadataNode#manifests()} for the effect on reads.
     *
     * @param link must include command routing
     */
    public static QuorumNode follow(
            MetadataNodeConfig config,
            QuorumLink link,
            ManifestFollower.Settings following,
            Clock clock,
            Randomness randomness,
            MeterRegistry registry) {
        if (link.bootstrapServers().isEmpty() || link.routing().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "A broker that observes the metadata quorum needs the address of a voter and a channel"
                            + " for commands; set controller.quorum.bootstrap.servers");
        }
        Process process = new Process(clock, randomness, registry);
        return open(config, Optional.of(following), false, link, process, (host, log) -> CommitPath.DIRECT);
    }

    private static QuorumNode open(
            MetadataNodeConfig config,
            boolean mayVote,
            QuorumLink link,
            Process process,
            BiFunction<MirrorHost, MetadataLog, CommitPath> path) {
        return open(config, Optional.empty(), mayVote, link, process, path);
    }

    private static QuorumNode open(
            MetadataNodeConfig config,
            Optional<ManifestFollower.Settings> following,
            boolean mayVote,
            QuorumLink link,
            Process process,
            BiFunction<MirrorHost, MetadataLog, CommitPath> path) {
        try {
            return started(config, following, mayVote, link, process, path);
        } catch (RuntimeException e) {
            link.routing().ifPresent(routing -> routing.ownedChannel().close());
            throw e;
        }
    }

    private static QuorumNode started(
            MetadataNodeConfig config,
            Optional<ManifestFollower.Settings> following,
            boolean mayVote,
            QuorumLink link,
            Process process,
            BiFunction<MirrorHost, MetadataLog, CommitPath> path) {
        MetaProperties properties = checkedProperties(config);
        String clusterId = properties.clusterId().orElseThrow();
        RaftLogSettings settings = new RaftLogSettings(
                config.directory(),
                clusterId,
                properties.directoryId().orElseThrow(),
                OptionalInt.of(config.nodeId()),
                mayVote,
                config.controllerHost(),
                config.controllerPort(),
                link.ownListeners(),
                link.bootstrapServers(),
                config.logOverrides());
        CommandInputs inputs = new CommandInputs(
                process.clock,
                process.randomness,
                config.defaultPartitions(),
                config.defaultReplicationFactor(),
                config.validator(),
                config.schema(),
                config.staticConfig());
        ManifestStore store = openStore(config.directory(), clusterId, following.isPresent());
        RaftMetadataLog log;
        try {
            NetworkChannel channel =
                    following.isPresent() ? new BrokerOnlyChannel(link.ownedChannel()) : link.ownedChannel();
            log = new RaftMetadataLog(settings, process.clock, channel);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        QuorumNode node;
        try {
            node = new QuorumNode(
                    new QuorumParts(
                            clusterId,
                            log,
                            store,
                            new DefaultNodeThreads(),
                            inputs,
                            process.registry,
                            config.snapshotAfterBytes(),
                            config.brokerSessionTimeoutMs(),
                            config.versions(),
                            host -> path.apply(host, log),
                            link.routing(),
                            following),
                    true);
        } catch (RuntimeException e) {
            log.close();
            store.close();
            throw e;
        }
        try {
            node.start();
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Partial and complete tables never share a directory. */
    private static ManifestStore openStore(Path directory, String clusterId, boolean isPartial) {
        if (!isPartial) {
            return ManifestStore.open(directory.resolve(MANIFESTS), clusterId);
        }
        ManifestStore.delete(directory.resolve(MANIFESTS)); // of a version, or a role, that kept everything
        return ManifestStore.openPartial(directory.resolve(LED_MANIFESTS), clusterId);
    }

    private static MetaProperties checkedProperties(MetadataNodeConfig config) {
        MetaProperties properties = MetadataFormat.properties(config.directory());
        if (properties.nodeId().getAsInt() != config.nodeId()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Directory " + config.directory() + " was formatted for node "
                            + properties.nodeId().getAsInt() + ", but node.id is " + config.nodeId()
                            + "; correct node.id or the directory");
        }
        return properties;
    }

    private record Process(Clock clock, Randomness randomness, MeterRegistry registry) {}
}
