// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.admin.BrokerConfigs;
import io.freshet.broker.admin.ConfigChangeValidation;
import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.DelegationTokens;
import io.freshet.broker.authentication.ListenerSecurities;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.authentication.ScramUsers;
import io.freshet.broker.config.ConfigFaults;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.GuardPlugins;
import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.OverriddenKeys;
import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.controller.LeaderForwarder;
import io.freshet.broker.controller.QuorumApis;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.NodeReport;
import io.freshet.broker.health.Problem;
import io.freshet.broker.membership.Membership;
import io.freshet.broker.membership.MembershipConfig;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.ControllerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.RegisteredBroker;
import io.freshet.metadata.DefaultWal;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.metadata.MetadataNodes;
import io.freshet.metadata.QuorumLink;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.follow.ManifestFollower;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.metadata.log.PeerSockets;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.metadata.remote.CommandRouting;
import io.freshet.metadata.remote.EnvelopeChannel;
import io.freshet.metadata.remote.EnvelopeSettings;
import io.freshet.metadata.undo.UndoState;
import io.freshet.server.health.BlockingCheck;
import io.freshet.server.health.DiskSpace;
import io.freshet.server.health.QuorumWatch;
import io.freshet.server.health.ReplicaAdmission;
import io.freshet.server.health.SlowDisk;
import io.freshet.server.health.SlowMetadataDisk;
import io.freshet.server.health.SocketProbes;
import io.freshet.server.lifecycle.Incarnations;
import io.freshet.server.lifecycle.Liveness;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.Readiness;
import io.freshet.server.quorum.ControllerListener;
import io.freshet.server.quorum.ControllerRegistrar;
import io.freshet.server.quorum.DiskQueries;
import io.freshet.server.quorum.FormerController;
import io.freshet.server.quorum.NodeReplicas;
import io.freshet.server.quorum.VoterLocator;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.wal.replica.LocalReplica;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.NetworkChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts this node's part of the quorum, and registers its broker. */
public final class MetadataWiring {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataWiring.class);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    /** The other nodes may need a waiting node for a majority, so stopping it would not help. */
    static final Duration QUORUM_TIMEOUT = Duration.ofMinutes(10);

    /** Each takes 20 s when the quorum has no leader. */
    private static final int REGISTRATION_TRIES = 30;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration BRIEF_FLUSH_TIMEOUT = Duration.ofMillis(1_500);

    private final ServerConfig config;
    private final QuorumSettings quorum;
    private final NodeRuntime runtime;
    private final Metrics kafkaMetrics = new Metrics();
    private final AtomicReference<ConfigurationsImage> configurations =
            new AtomicReference<>(ConfigurationsImage.EMPTY);
    private final BrokerConfigs brokerConfigs;
    private final AuthorizerWiring permissions;
    private final BooleanSupplier rejoins;
    private final ConfigFaults faults = new ConfigFaults();

    private volatile @Nullable LocalReplica replica;
    private volatile @Nullable CheckpointHolder checkpoints;
    private @Nullable LeaderForwarder leader;
    private @Nullable Scheduler heartbeats;
    private @Nullable DiskQueries disks;

    public MetadataWiring(ServerConfig config, NodeRuntime runtime) {
        this(config, runtime, () -> false);
    }

    /** @param rejoins whether the node is being closed in order to rejoin */
    MetadataWiring(ServerConfig config, NodeRuntime runtime, BooleanSupplier rejoins) {
        config.faults().forEach(faults::add);
        this.rejoins = rejoins;
        this.config = config;
        this.quorum = config.quorum();
        this.runtime = runtime;
        this.permissions = new AuthorizerWiring(config, runtime);
        this.brokerConfigs = new BrokerConfigs(
                config.nodeId(),
                KafkaSettings.DEFINITION,
                config.kafka(),
                configurations::get,
                runtime.security()::reload);
    }

    /** This broker's configuration with what the quorum adds to it. */
    BrokerConfigs brokerConfigs() {
        return brokerConfigs;
    }

    CompletableFuture<?> authorizerStarted() {
        return permissions.loaded();
    }

    /** What callers may do on the broker's listeners. */
    Permissions permissions() {
        return permissions.permissions();
    }

    /**
     * Starts the node and waits until there is a leader and this node has what was committed then; the store of {@code mirror}
     * outlives it.
     */
    public QuorumNode start(Optional<MirrorSettings> mirror, Readiness readiness, OpenedParts opened) {
        return start(mirror, readiness, new CompletableFuture<>(), opened);
    }

    /** @param failure ends the wait for the leader, and is thrown */
    QuorumNode start(
            Optional<MirrorSettings> mirror,
            Readiness readiness,
            CompletableFuture<FreshetException> failure,
            OpenedParts opened) {
        QuorumNode node = launch(mirror, readiness.liveness(), opened);
        readiness.phase("waiting for the metadata quorum's leader, and replaying the metadata log");
        CompletableFuture<Void> ready = node.ready().copy();
        failure.thenAccept(ready::completeExceptionally);
        Waiting.whileProgressing("the connection to the metadata quorum", QUORUM_TIMEOUT, node::progress, ready);
        readiness.phase("waiting for the authorizer to start");
        permissions.awaitLoaded(QUORUM_TIMEOUT);
        return node;
    }

    /** Starts the node, and its controller listener if it has one; does not wait for a leader. */
    QuorumNode launch(Optional<MirrorSettings> mirror, Liveness liveness, OpenedParts opened) {
        permissions.open(kafkaMetrics, opened);
        Threads.SchedulerThread timers = opened.add("heartbeat scheduler", Threads.scheduler("freshet-heartbeat"));
        liveness.watchScheduler("the heartbeat thread", timers);
        heartbeats = timers;
        DelegationTokens tokens = new DelegationTokens(config.kafka(), runtime.clock());
        ScramUsers users = new ScramUsers(tokens);
        Optional<PolicyWiring> policies = quorum.isController()
                ? Optional.of(new PolicyWiring(opened.add("policy plugins", new GuardPlugins(config, faults))))
                : Optional.empty();
        Optional<ControllerListener> listener =
                quorum.listeners().isEmpty() ? Optional.empty() : Optional.of(bindListener(users, opened));
        Optional<PeerRequests> peers = isAlone()
                ? Optional.empty()
                : Optional.of(opened.add(
                        "peer client",
                        PeerRequests.open(controllers(), "peer-client-" + config.nodeId(), 1, runtime.clock())));
        QuorumNode node = opened.add(
                "metadata",
                liveness.whileProgressing(
                        "opening the metadata directory",
                        Liveness.METADATA_LIMIT,
                        Liveness.cpuTimeOfThisThread(),
                        () -> open(mirror)));
        policies.ifPresent(loaded -> loaded.install(node, runtime.scheduler(), opened));
        liveness.watchMetadata(node);
        permissions.follow(node);
        LeaderForwarder forward = new LeaderForwarder(node, config.nodeId(), peers);
        leader = forward;
        DiskSpace space = new DiskSpace(config, runtime.meters());
        opened.add("disk check", new BlockingCheck("freshet-disk-check", runtime.scheduler(), space::measure))
                .runSoon();
        boolean hasQuotaCallback =
                !config.values().getOrDefault(GuardPlugins.QUOTA, "").isBlank();
        VoterLocator voters =
                new VoterLocator(config.nodeId(), quorum, node, voter -> disks().responds(voter), runtime.clock());
        addChecks(space, voters);
        disks = new DiskQueries(
                config.nodeId(),
                node,
                () -> new NodeReport(
                        space.low(),
                        allFaults(),
                        hasQuotaCallback,
                        config.kafka().rack().orElse(""),
                        runtime.health().problemsOfNode()),
                peers,
                runtime.scheduler());
        opened.add(
                "voter locator", runtime.scheduler().scheduleRepeatedly(VoterLocator.PERIOD_MS, voters::poll)::cancel);
        node.addListener((delta, image) -> configurations.set(image.configs()));
        node.ready()
                .thenRun(() -> OverriddenKeys.of(config.nodeId(), config.values(), node.image())
                        .forEach(LOG::warn));
        LocalReplica local = ReplicaWiring.start(config, runtime, node, rejoins, opened);
        replica = local;
        checkpoints = CheckpointWiring.start(config, runtime, node, opened);
        listener.ifPresent(bound -> {
            users.follow(() -> node.image().scram());
            node.addListener(tokens);
            bound.serve(node, brokerConfigs, forward, permissions.ofController(), local, checkpoints(), disks());
        });
        if (quorum.isController()) {
            opened.add("controller registration", registering(node)).register();
            if (config.kafka().getBoolean(FreshetKeys.BROKER_SESSION_REVOCATION_ENABLE)) {
                SocketProbes probes = new SocketProbes(
                        config.kafka().interBrokerListenerName().value());
                node.revokeSessions(
                        opened.add("broker probes", probes)::of,
                        config.walPathOf(config.nodeId()).isPresent());
            }
        } else {
            FormerController.unregister(config.nodeId(), node);
        }
        opened.add("metadata mirror", () -> {
            if (!node.fault().isDone()) { // a node that has failed has reported why
                flushMirror(node);
            }
        });
        return node;
    }

    private void addChecks(DiskSpace space, VoterLocator voters) {
        int id = config.nodeId();
        HealthChecks health = runtime.health();
        health.add(runtime.security()::problems);
        health.add(() -> space.low().stream().map(NodeReport.Disk::problem).toList());
        health.add(() ->
                allFaults().stream().map(fault -> NodeReport.fault(id, fault)).toList());
        health.add(() -> voters.differences().stream()
                .map(note -> Problem.note(
                        "setting",
                        id,
                        "Node " + id + ": " + note,
                        "Restart the node after you change its configuration"))
                .toList());
        health.add(() -> Stream.ofNullable(replica)
                .flatMap(local -> local.load().shortage().stream())
                .map(shortage -> SlowDisk.problem(id, shortage))
                .toList());
    }

    /** A cluster on the replicated WAL runs without the store, so its next leader may write the rest. */
    private static void flushMirror(QuorumNode node) {
        if (node.manifests().wals().stream().anyMatch(wal -> wal.placement().isReplicated())) {
            Waiting.forAMoment(BRIEF_FLUSH_TIMEOUT, node.flushMirror());
        } else {
            Waiting.on("the final write of the metadata mirror", FLUSH_TIMEOUT, node.flushMirror());
        }
    }

    private List<String> allFaults() {
        return Stream.concat(faults.all().stream(), ProxyFallback.problems().stream())
                .toList();
    }

    ConfigFaults faults() {
        return faults;
    }

    DiskQueries disks() {
        return Objects.requireNonNull(disks, "the metadata node is not started");
    }

    CheckpointHolder checkpoints() {
        return Objects.requireNonNull(checkpoints, "the metadata node is not started");
    }

    LocalReplica replica() {
        return Objects.requireNonNull(replica, "the metadata node is not started");
    }

    /** Opens no connection until one is needed. */
    NodeReplicas replicas(QuorumNode node) {
        return new NodeReplicas(config, node, replica(), runtime);
    }

    /** Returns why a launched node is not ready as a voter, or as the holder of a replica. It must not run before the node has started. */
    HealthChecks.Check watchNode(QuorumNode node, OpenedParts opened) {
        ReplicaAdmission admission =
                new ReplicaAdmission(config.nodeId(), config.kafka().rack().orElse(""), node, replica());
        if (!quorum.isController()) {
            return admission::problems;
        }
        runtime.health().add(new SlowMetadataDisk(config.metadataDirectory(), node::slowSyncMs));
        QuorumWatch watch = QuorumWatch.start(node, config, runtime, opened);
        return () -> {
            List<Problem> problems = watch.problems();
            return problems.isEmpty() ? admission.problems() : problems;
        };
    }

    private ControllerListener bindListener(ScramUsers users, OpenedParts opened) {
        ListenerSecurities securities = opened.add(
                "controller listener security",
                ListenerSecurities.open(runtime.security(), quorum.listeners(), users, runtime.clock()));
        return opened.add("controller listener", ControllerListener.bind(config, securities, runtime));
    }

    private ControllerRegistrar registering(QuorumNode node) {
        List<Endpoint> endpoints = config.advertisedControllerListeners().stream()
                .map(listener -> new Endpoint(
                        listener.listener(), listener.securityProtocol().name, listener.host(), listener.port()))
                .toList();
        ControllerSpec spec = new ControllerSpec(
                config.nodeId(), incarnation(runtime.randomness()), endpoints, FreshetVersion.SUPPORTED);
        return new ControllerRegistrar(node.controller(), spec, runtime.scheduler());
    }

    /** Whether this node has no way to others. */
    private boolean isAlone() {
        return quorum.isController() && quorum.listeners().isEmpty();
    }

    /** The leader's description of the quorum, once the node is launched. */
    CompletableFuture<DescribeQuorumResponseData> describeQuorum() {
        return Objects.requireNonNull(leader, "the metadata node is not started")
                .describe();
    }

    /** Adds what operators ask of the quorum to the router of a started node's clients. */
    void registerQuorumApis(ApiRouter router) {
        new QuorumApis(Objects.requireNonNull(leader, "the metadata node is not started")).register(router);
    }

    private QuorumNode open(Optional<MirrorSettings> mirror) {
        MetadataNodeConfig settings = settings();
        if (isAlone()) {
            return MetadataNodes.start(settings, mirror, runtime.clock(), runtime.randomness(), runtime.meters());
        }
        NetworkChannel channel = PeerSockets.open(
                quorum.listenerName(),
                controllers(),
                config.nodeId(),
                quorum.logOverrides(),
                runtime.clock(),
                kafkaMetrics);
        Map<String, InetSocketAddress> own = new HashMap<>();
        config.advertisedControllerListeners()
                .forEach(reported -> own.put(
                        reported.listener(), InetSocketAddress.createUnresolved(reported.host(), reported.port())));
        QuorumLink link = new QuorumLink(quorum.bootstrapServers(), channel, Optional.of(commands()), own);
        if (quorum.isController()) {
            return MetadataNodes.start(settings, link, mirror, runtime.clock(), runtime.randomness(), runtime.meters());
        }
        return MetadataNodes.follow(
                settings,
                link,
                ManifestFollower.Settings.DEFAULT,
                runtime.clock(),
                runtime.randomness(),
                runtime.meters());
    }

    /** Makes connections to the controllers' listener. */
    private ChannelBuilder controllers() {
        return PeerConnections.to(config.controllerPeers(), runtime.security());
    }

    private CommandRouting commands() {
        EnvelopeSettings connections = EnvelopeSettings.of(config.nodeId(), this::controllers);
        return new CommandRouting(
                new EnvelopeChannel(connections, runtime.clock()),
                runtime.clock(),
                runtime.scheduler(),
                runtime.randomness(),
                runtime.meters(),
                CommandRouting.Limits.DEFAULT,
                new CommandRouting.Urgent(
                        new EnvelopeChannel(connections, runtime.clock(), "freshet-heartbeat-network"), heartbeats()),
                new EnvelopeChannel(connections, runtime.clock(), "freshet-admin-commands"));
    }

    /** Runs the timers of heartbeats and of the lease, and nothing else. */
    Scheduler heartbeats() {
        return Objects.requireNonNull(heartbeats, "the metadata node is not started");
    }

    private MetadataNodeConfig settings() {
        ConfigChangeValidation validation = ConfigChangeValidation.of(config.kafka(), configurations::get);
        Map<String, Object> staticConfig = new HashMap<>();
        Set<String> given = config.kafka().originals().keySet(); // topic creation reports which values are defaults
        config.kafka().nonInternalValues().forEach((key, value) -> {
            if (value != null && given.contains(key)) {
                staticConfig.put(key, value);
            }
        });
        staticConfig.put(UndoState.INITIAL_RETENTION_MS, UndoState.NEW_CLUSTER_RETENTION_MS);
        staticConfig.put(
                DefaultWal.LAYOUT,
                new DefaultWal.Layout(
                        isAlone() ? 1 : Set.copyOf(quorum.bootstrapServers()).size(), quorum.isBroker()));
        return new MetadataNodeConfig(
                config.metadataDirectory(),
                config.nodeId(),
                config.advertisedControllerHost(),
                quorum.advertisedPort(),
                config.kafka().numPartitions(),
                (short) config.kafka().defaultReplicationFactor(),
                config.kafka().getLong(MetadataLogConfig.METADATA_SNAPSHOT_MAX_NEW_RECORD_BYTES_CONFIG),
                validation,
                BrokerConfigs.schema(KafkaSettings.DEFINITION),
                staticConfig,
                quorum.logOverrides(),
                config.kafka().getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG));
    }

    /** Registers this process as the broker and waits until its image contains the registration. */
    RegisteredBroker register(
            QuorumNode node, Map<String, Integer> boundPorts, WalLanes lanes, Incarnations incarnations) {
        if (incarnations.isRejoining()) {
            Waiting.onTries(
                    "the check of the broker's ID",
                    REGISTRATION_TRIES,
                    READY_TIMEOUT,
                    () -> node.controller().barrier());
            incarnations.requireOwn(node.image().cluster().broker(config.nodeId()));
        }
        List<Endpoint> endpoints = config.advertisedListeners(boundPorts).stream()
                .map(endpoint -> new Endpoint(
                        endpoint.listener(), endpoint.securityProtocol().name, endpoint.host(), endpoint.port()))
                .toList();
        BrokerSpec spec = new BrokerSpec(
                config.nodeId(),
                incarnation(runtime.randomness()),
                endpoints,
                config.kafka().rack().orElse(null),
                lanes);
        incarnations.onRequest(spec.incarnationId());
        RegisteredBroker registered = Waiting.onTries(
                "the broker registration",
                REGISTRATION_TRIES,
                READY_TIMEOUT,
                () -> node.controller().registerBroker(spec));
        incarnations.onRegistered();
        Waiting.whileProgressing(
                "the catch-up of the broker's metadata",
                READY_TIMEOUT,
                node::progress,
                node.awaitOffset(registered.offset()));
        return registered;
    }

    /** What keeps this broker's session alive; not started yet. */
    Membership membership(MetadataNode node) {
        int intervalMs = config.kafka().getInt(KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG);
        int sessionMs = config.kafka().getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
        return new Membership(
                new MembershipConfig(config.nodeId(), intervalMs, Math.max(intervalMs, sessionMs / 3)),
                heartbeat -> node.controller().heartbeat(heartbeat),
                () -> node.image().provenance().lastContainedOffset(),
                runtime.clock(),
                heartbeats(),
                runtime.meters());
    }

    private static Uuid incarnation(Randomness randomness) {
        UUID random = randomness.nextUuid();
        return new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
    }

    /** The metrics of the Raft client and of an authorizer plugin. */
    Metrics kafkaMetrics() {
        return kafkaMetrics;
    }
}
