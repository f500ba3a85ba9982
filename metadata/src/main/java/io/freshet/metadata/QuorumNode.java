// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.MetadataNode.ImageListener;
import io.freshet.metadata.control.ActiveController;
import io.freshet.metadata.control.CommandInputs;
import io.freshet.metadata.control.CommandQueue;
import io.freshet.metadata.control.ControllerMaintenance;
import io.freshet.metadata.control.Policies;
import io.freshet.metadata.follow.ManifestFollower;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.mirror.CommitPath;
import io.freshet.metadata.mirror.MirrorHost;
import io.freshet.metadata.remote.CommandHost;
import io.freshet.metadata.remote.CommandRouting;
import io.freshet.metadata.remote.CommandService;
import io.freshet.metadata.remote.RoutedController;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.FrozenState;
import io.freshet.metadata.state.ManifestStore;
import io.freshet.metadata.undo.UndoState;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of the quorum: applies the log to the state on the metadata thread, notifies listeners, runs commands while it is the leader,
 * and writes snapshots on a separate thread. All fields but the executors belong to the metadata thread.
 */
public final class QuorumNode implements MetadataNode {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumNode.class);

    private final String clusterId;
    private final MetadataLog log;
    private final ManifestStore store;
    private final ClusterState state;
    private final CommandQueue commands;
    private final ActiveController local;
    private final Optional<RoutedController> routed;
    private final CommandService service;
    private final Optional<ManifestFollower> follower;
    private final NodeThreads threads;
    private final FreshetVersion.Range versions;
    private final Map<String, ?> staticConfig;
    private final CommitPath path;
    private final MirrorWaits mirrorWaits;
    private final ClusterController controller;
    private final SnapshotSchedule snapshots;
    private final Counter revokedSessions;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private final List<ImageListener> listeners = new ArrayList<>();
    private final OffsetWaiters waiting = new OffsetWaiters();
    private final List<ApiMessageAndVersion> bootstrap = new ArrayList<>();
    private LeaderAndEpoch leader = LeaderAndEpoch.UNKNOWN;
    private volatile boolean isClosed;

    /** A node that {@link #start} sets going; for those who bring their own log and threads, see {@link MetadataNodes}. */
    public QuorumNode(QuorumParts parts) {
        this(parts, false);
    }

    /** @param awaitsMirror whether the leader may write an asynchronous mirror that this node's commands wait for */
    QuorumNode(QuorumParts parts, boolean awaitsMirror) {
        this.clusterId = parts.clusterId;
        this.log = parts.log;
        this.store = parts.store;
        this.threads = parts.threads;
        this.state = new ClusterState(store, log);
        this.versions = parts.versions;
        this.staticConfig = parts.inputs.staticConfig();
        this.path = parts.path.apply(new Host());
        MeterRegistry registry = parts.registry;
        this.commands = new CommandQueue(log, state, threads.metadata(), parts.inputs.clock(), registry, path::owned);
        this.local = new ActiveController(
                commands,
                parts.inputs,
                parts.sessionTimeoutMs,
                threads.planning(),
                threads.queries(),
                id -> log.voter(id).isPresent(),
                path::mirroredOffset,
                path::delayMs,
                path::audit);
        this.routed = parts.routing.map(routing -> new RoutedController(new LocalCommandHost(), routing));
        ClusterController direct = routed.isPresent() ? routed.get() : local;
        this.mirrorWaits = new MirrorWaits(direct, state, this::isActiveController, threads.ticks());
        this.controller = awaitsMirror ? mirrorWaits.commands() : direct;
        this.service = new CommandService(new LocalCommandHost(), registry);
        this.follower = parts.following
                .filter(settings -> state.coverage() != null)
                .map(settings -> new ManifestFollower(
                        state, log.nodeId(), direct, this::onMetadataThread, parts.inputs.clock(), settings));
        this.snapshots = new SnapshotSchedule(log, state, path, threads, parts.snapshotAfterBytes, registry);
        this.revokedSessions = registry.counter("freshet.metadata.sessions.revoked");
        NodeGauges.register(registry, state, store, local);
    }

    /**
     * What a node is made of.
     *
     * @param threads what it runs on; stopped with the node
     * @param sessionTimeoutMs how long a broker may be silent before it is fenced
     * @param versions the levels of {@code freshet.version} that this node knows
     * @param path makes the way from the log to the state
     * @param routing sends commands to the leader when it is another node
     * @param following how to keep a part, if the store does not keep everything
     */
    public record QuorumParts(
            String clusterId,
            MetadataLog log,
            ManifestStore store,
            NodeThreads threads,
            CommandInputs inputs,
            MeterRegistry registry,
            long snapshotAfterBytes,
            long sessionTimeoutMs,
            FreshetVersion.Range versions,
            Function<MirrorHost, CommitPath> path,
            Optional<CommandRouting> routing,
            Optional<ManifestFollower.Settings> following) {}

    /** Begins to take part; call it once. */
    public void start() {
        state.dropForeignTables();
        log.start(new Follower());
        threads.ticks().scheduleRepeatedly(ControllerMaintenance.TICK_MS, () -> {
            local.maintenance().tickTimers();
            onMetadataThread(this::tick);
        });
    }

    /** The state; only the metadata thread may do more than read it. */
    public ClusterState state() {
        return state;
    }

    private void tick() {
        follower.ifPresent(ManifestFollower::tick);
        local.maintenance().tick(state);
        local.balancer().tick(state);
        local.removals().tick(state);
        local.undo().tick(state);
        commands.tick();
    }

    @Override
    public MetadataImage image() {
        return state.image();
    }

    @Override
    public CatalogEntries catalog() {
        return state.catalog();
    }

    @Override
    public CatalogEntries links() {
        return state.links();
    }

    @Override
    public UndoState undo() {
        return state.undo();
    }

    @Override
    public RegistryView registry() {
        return state.registry();
    }

    @Override
    public Manifests manifests() {
        return state.manifests();
    }

    @Override
    public boolean keepsEverything() {
        return follower.isEmpty();
    }

    @Override
    public CompletableFuture<Void> manifestKept(long streamId) {
        return follower.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : follower.get().kept(streamId);
    }

    /** How large each table of the store is, by its name; reads all of them. For tests and operators. */
    public Map<String, TableSize> tableSizes() {
        return store.tableSizes();
    }

    @Override
    public ClusterController controller() {
        return controller;
    }

    @Override
    public CompletableFuture<Void> mirrored() {
        return mirrorWaits.mirrored();
    }

    @Override
    public CompletableFuture<Void> mirroredBriefly() {
        return mirrorWaits.mirroredBriefly();
    }

    /** Declares that the replicated WAL is the default of this node's broker, whose start then waits only briefly for the mirror. */
    public void useReplicatedWal() {
        mirrorWaits.useReplicatedWal();
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public CompletableFuture<Void> ready() {
        return ready.copy();
    }

    @Override
    public CompletableFuture<Throwable> fault() {
        return fault.copy();
    }

    /**
     * Handles a command from another node. Never fails, and {@code command} may be reused after this returns. May be called from any
     * thread.
     */
    public CompletableFuture<ByteBuffer> handleCommand(ByteBuffer command) {
        return service.handle(command);
    }

    /** The same, and calls {@code heartbeats} if the command is a heartbeat that this node handles. */
    public CompletableFuture<ByteBuffer> handleCommand(ByteBuffer command, Consumer<BrokerHeartbeat> heartbeats) {
        return service.handle(command, heartbeats);
    }

    /** Lets this node revoke the sessions of brokers whose processes are gone; see {@link #onDisconnect}. From any thread. */
    public void revokeSessions(Function<BrokerRegistration, ListenerProbe> probes, boolean blockWalsFailOver) {
        onMetadataThread(() -> local.maintenance().revokeSessions(probes, blockWalsFailOver, revokedSessions));
    }

    /** Must be called before this node accepts commands. */
    public void usePolicies(Policies policies) {
        local.usePolicies(policies);
    }

    /** A connection that carried heartbeats of this registration was closed. From any thread. */
    public void onDisconnect(int brokerId, long brokerEpoch) {
        onMetadataThread(() -> local.maintenance().onDisconnect(brokerId, brokerEpoch));
    }

    /** Whether this node leads the quorum, as far as it knows; a cheap look from any thread. */
    public boolean isActiveController() {
        return log.leaderAndEpoch().isLeader(log.nodeId());
    }

    /** Whether the last voter set contains this node with its directory ID, and is committed. From any thread. */
    public boolean isCommittedVoter() {
        OptionalLong offset = log.ownVoterSetOffset();
        return offset.isPresent() && offset.getAsLong() <= state.appliedOffset();
    }

    /** The last contact with a leader; empty if there was none. A leader that loses its majority resigns. From any thread. */
    public Optional<QuorumContact> contact(long nowNs) {
        OptionalLong own = log.highWatermark();
        if (isActiveController() && own.isPresent()) {
            return Optional.of(new QuorumContact(nowNs, own.getAsLong()));
        }
        OptionalLong lastContactNs = log.leaderContactNs();
        return lastContactNs.isPresent()
                ? Optional.of(new QuorumContact(lastContactNs.getAsLong(), log.leaderHighWatermark()))
                : Optional.empty();
    }

    @Override
    public int lostControllerId() {
        return log.lostLeaderId();
    }

    /** The end of this node's log, including uncommitted records. From any thread. */
    public long logEndOffset() {
        return log.endOffset();
    }

    /** Grows while this node downloads a snapshot, loads one, or applies the log. From any thread. */
    public long progress() {
        return log.snapshotChunksFetched() + state.batchesRead();
    }

    /** See {@link MetadataLog#slowSyncMs}. */
    public long slowSyncMs() {
        return log.slowSyncMs();
    }

    /** What Kafka's Raft client measures, by Kafka's names; most values are numbers. */
    public List<KafkaMetric> raftMetrics() {
        return log.metrics();
    }

    /**
     * The quorum state as a Kafka DescribeQuorum response. If this node is not the leader, the response contains the corresponding error.
     */
    public CompletableFuture<DescribeQuorumResponseData> describeQuorum() {
        return log.describeQuorum();
    }

    /** The last voter set in this node's log. From any thread. */
    public Set<Integer> voterIds() {
        return log.voterIds();
    }

    /** The controller listener of a node in that set. From any thread. */
    public Optional<Node> voter(int nodeId) {
        return log.voter(nodeId);
    }

    /** The same as the log records it, regardless of {@link #redirect}. From any thread. */
    public Optional<Node> recordedVoter(int nodeId) {
        return log.recordedVoter(nodeId);
    }

    /** Connects to a voter at {@code actual} while the log records it as {@code recorded}. From any thread. */
    public void redirect(Node recorded, Node actual) {
        log.redirect(recorded, actual);
    }

    /** Where the controller listener of the quorum's leader is, as far as this node knows. From any thread. */
    public Optional<Node> leaderNode() {
        OptionalInt leaderId = log.leaderAndEpoch().leaderId();
        return leaderId.isPresent() ? log.place(leaderId.getAsInt()) : Optional.empty();
    }

    /**
     * Handles a peer's Raft request. If this node is not the leader, the response contains the corresponding error. The response may hold
     * file slices, so it must be written out immediately.
     */
    public CompletableFuture<ApiMessage> handlePeerRequest(ApiMessage request, short apiVersion) {
        return handlePeerRequest(request, apiVersion, null);
    }

    /** The same for a peer that asks on {@code listener}, see {@link MetadataLog#handleRequest}. */
    public CompletableFuture<ApiMessage> handlePeerRequest(
            ApiMessage request, short apiVersion, @Nullable String listener) {
        Optional<String> objection =
                request instanceof AddRaftVoterRequestData ? path.objectionToVoters() : Optional.empty();
        if (objection.isPresent()) {
            return CompletableFuture.completedFuture(new AddRaftVoterResponseData()
                    .setErrorCode(Errors.INVALID_REQUEST.code())
                    .setErrorMessage(objection.get()));
        }
        if (request instanceof RemoveRaftVoterRequestData
                && voterIds().size() == WalPlacement.EXPRESS_QUORUM
                && manifests().wals().stream().anyMatch(wal -> wal.placement().isReplicated() && !wal.isFreed())) {
            return CompletableFuture.completedFuture(
                    new RemoveRaftVoterResponseData()
                            .setErrorCode(Errors.INVALID_REQUEST.code())
                            .setErrorMessage(
                                    "The replicated WAL cannot acknowledge writes with one voter. Add a voter first, or restart the brokers with wal.lanes=s3 and wal.lane=s3"));
        }
        return log.handleRequest(request, apiVersion, listener);
    }

    @Override
    public void addListener(ImageListener listener) {
        onMetadataThread(() -> {
            listeners.add(listener);
            notifyListener(listener, ClusterState.deltaFromEmpty(state.image()), state.image());
        });
    }

    @Override
    public CompletableFuture<Void> awaitOffset(long offset) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        if (!onMetadataThread(() -> {
            if (state.appliedOffset() >= offset) {
                reached.complete(null);
            } else {
                waiting.add(offset, reached);
            }
        })) {
            reached.completeExceptionally(stopping());
        }
        return reached;
    }

    /** Writes a snapshot of what is applied now, in the background; for tests and operators. Completes when it is on the disk. */
    public CompletableFuture<Boolean> snapshotNow() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        if (!onMetadataThread(() -> snapshots.write(done))) {
            done.completeExceptionally(stopping());
        }
        return done;
    }

    /** Lowers the rate at which this node announces end offsets to broker-only nodes; for tests. */
    public void limitAnnouncements(int endsPerSecond) {
        onMetadataThread(() -> commands.limitAnnouncements(endsPerSecond));
    }

    static FreshetException stopping() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "This metadata node is shutting down; use another node");
    }

    private boolean onMetadataThread(Runnable task) {
        try {
            threads.metadata().execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    stopAfter(e);
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** A state that cannot follow its log must not serve: no further command is taken. */
    private void stopAfter(Throwable error) {
        if (!isClosed) {
            LOG.error("Failed to apply the metadata log to the metadata state; restart this node", error);
        }
        ready.completeExceptionally(error);
        path.close();
        mirrorWaits.close();
        commands.close();
        waiting.failAll(stopping());
        follower.ifPresent(ManifestFollower::close);
        fault.complete(error);
    }

    private void apply(List<Batch<ApiMessageAndVersion>> committed) {
        MetadataDelta delta = state.apply(committed.iterator());
        follower.ifPresent(known -> known.onApplied(delta));
        onApplied(delta);
        snapshots.onApplied(committed);
    }

    private void onApplied(MetadataDelta delta) {
        MetadataImage image = state.image();
        FreshetVersion.requireKnown(image, versions);
        for (ImageListener listener : listeners) {
            notifyListener(listener, delta, image);
        }
        long applied = state.appliedOffset();
        waiting.onApplied(applied);
        commands.onApplied(applied);
        local.maintenance().onApplied(state);
        local.balancer().onApplied(delta);
        local.removals().onApplied(state, delta);
        checkReady();
    }

    private static void notifyListener(ImageListener listener, MetadataDelta delta, MetadataImage image) {
        try {
            listener.onChange(delta, image);
        } catch (RuntimeException e) {
            LOG.error("A metadata listener failed at offset {}", image.offset(), e);
        }
    }

    private void checkReady() {
        if (!ready.isDone()
                && leader.leaderId().isPresent()
                && state.image().features().metadataVersion().isPresent()
                && state.appliedOffset() + 1 >= log.highWatermark().orElse(Long.MAX_VALUE)) {
            ready.complete(null);
        }
    }

    private void logLeader() {
        if (leader.leaderId().isPresent()) {
            int id = leader.leaderId().getAsInt();
            LOG.info(
                    "Node {}{} is the quorum leader in epoch {}",
                    id,
                    id == log.nodeId() ? " (this node)" : "",
                    leader.epoch());
        }
    }

    /** A new cluster's first leader puts the records of the format into the log. */
    private void appendBootstrap() {
        if (!leader.isLeader(log.nodeId())
                || state.image().features().metadataVersion().isPresent()) {
            return;
        }
        if (bootstrap.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "This node leads a cluster that has no finalized features, and its directory is missing"
                            + " the bootstrap records written by formatting; reformat a voter");
        }
        try {
            List<ApiMessageAndVersion> first = new ArrayList<>(bootstrap);
            first.add(FreshetVersion.record(versions.newest()));
            first.addAll(local.undo().bootstrap(versions.newest()));
            first.addAll(DefaultWal.bootstrap(staticConfig, voterIds().size()));
            log.append(leader.epoch(), first);
            log.flush();
        } catch (FreshetException e) {
            LOG.info("Lost leadership in epoch {} before the cluster's bootstrap records were written", leader.epoch());
        }
    }

    /** Completes when the mirror, if there is one, has all that was committed before the call. */
    public CompletableFuture<Void> flushMirror() {
        return path.flush();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        threads.stopTicks();
        commands.reject();
        routed.ifPresent(RoutedController::close);
        threads.stopBackground();
        log.close();
        threads.stopMetadata();
        path.close();
        mirrorWaits.close();
        commands.close();
        waiting.failAll(stopping());
        follower.ifPresent(ManifestFollower::close);
        ready.completeExceptionally(stopping());
        store.close();
    }

    /** What commands from and for other nodes ask of this one. */
    private final class LocalCommandHost implements CommandHost {
        @Override
        public int nodeId() {
            return log.nodeId();
        }

        @Override
        public String clusterId() {
            return clusterId;
        }

        @Override
        public LeaderAndEpoch leader() {
            return log.leaderAndEpoch();
        }

        @Override
        public Optional<Node> voter(int nodeId) {
            return log.place(nodeId);
        }

        @Override
        public Set<Integer> voterIds() {
            return log.voterIds();
        }

        @Override
        public void named(Node elected, int epoch) {
            log.named(elected, epoch);
        }

        @Override
        public ClusterController local() {
            return local;
        }

        @Override
        public long appliedOffset() {
            return state.appliedOffset();
        }

        @Override
        public CompletableFuture<Void> awaitOffset(long offset) {
            return QuorumNode.this.awaitOffset(offset);
        }
    }

    /** What the mirror asks of this node. */
    private final class Host implements MirrorHost {
        @Override
        public boolean onMetadataThread(Runnable task) {
            return QuorumNode.this.onMetadataThread(task);
        }

        @Override
        public boolean onSnapshotThread(Runnable task) {
            try {
                threads.snapshots().execute(task);
                return true;
            } catch (RejectedExecutionException e) {
                return false;
            }
        }

        @Override
        public MetadataImage image() {
            return state.image();
        }

        @Override
        public CompletableFuture<Void> proveLeadership() {
            return local.barrier();
        }

        @Override
        public FrozenState freeze() {
            return state.freeze();
        }

        @Override
        public void stalled(FreshetException reason) {
            commands.stall(reason);
        }

        @Override
        public void resumed() {
            commands.resume();
        }

        @Override
        public void ended(FreshetException reason) {
            stopAfter(reason);
        }
    }

    /** Forwards events from the log's thread to the metadata thread. */
    private final class Follower implements MetadataLog.Listener {
        @Override
        public void onCommit(BatchReader<ApiMessageAndVersion> batches) {
            if (!onMetadataThread(() -> {
                List<Batch<ApiMessageAndVersion>> read = new ArrayList<>();
                try (batches) {
                    batches.forEachRemaining(read::add);
                }
                path.commit(read, () -> apply(read));
            })) {
                batches.close();
            }
        }

        @Override
        public void onSnapshot(SnapshotReader<ApiMessageAndVersion> snapshot) {
            if (!onMetadataThread(() -> {
                try (snapshot) {
                    MetadataDelta delta =
                            state.load(snapshot, snapshot.snapshotId(), snapshot.lastContainedLogTimestamp());
                    follower.ifPresent(known -> known.onReplaced(state.image()));
                    onApplied(delta);
                }
                snapshots.onLoaded();
                path.loaded(snapshot.snapshotId());
            })) {
                snapshot.close();
            }
        }

        @Override
        public void onBootstrap(SnapshotReader<ApiMessageAndVersion> snapshot) {
            if (!onMetadataThread(() -> {
                bootstrap.clear();
                try (snapshot) {
                    snapshot.forEachRemaining(batch -> bootstrap.addAll(batch.records()));
                }
            })) {
                snapshot.close();
            }
        }

        @Override
        public void onLeaderChange(LeaderAndEpoch changed) {
            onMetadataThread(() -> path.after(() -> {
                leader = changed;
                logLeader();
                appendBootstrap();
                path.onLeaderChange(changed);
                commands.onLeaderChange(changed);
                local.maintenance().onLeaderChange(state, log.leaderContactNs());
                local.balancer().onLeaderChange();
                local.removals().onLeaderChange();
                routed.ifPresent(RoutedController::onLeaderChange);
                checkReady();
            }));
        }

        @Override
        public void onFault(Throwable fault) {
            onMetadataThread(() -> stopAfter(fault));
        }
    }
}
