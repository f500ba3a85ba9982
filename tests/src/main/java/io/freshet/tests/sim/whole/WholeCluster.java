// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.stream.StreamState;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.undo.UndoState;
import io.freshet.tests.sim.Cluster;
import io.freshet.tests.sim.ExpressAudit;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.ServingProcess;
import io.freshet.tests.sim.SimDisk;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.WalBuckets;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.Snapshots;
import org.jspecify.annotations.Nullable;

/** The quorum, what its brokers store, and the truth: a state that applies each batch as soon as anybody hears that it is committed. */
final class WholeCluster implements Cluster {
    private static final List<List<String>> LANES = List.of(
            List.of("s3"),
            List.of("s3"),
            List.of("s3"),
            List.of("block"),
            List.of("block", "s3"),
            List.of("s3", "block"));

    private static final int WAL_BLOCK_BYTES = 4096;
    /** A command is tried for 20 s, and its last request may travel for four more. */
    private static final long ORPHAN_GRACE_MS = 60_000;

    private final QuorumWorld quorum;
    private final World storage;
    private final SimRandom random;
    private final ClusterState truth;
    private final StatePool states;
    private final Volumes volumes;
    private final List<Settings> settings = new ArrayList<>();
    private final @Nullable Operator operator;
    private @Nullable FeatureLoad feature;
    private @Nullable UndoLoad undoLoad;
    private @Nullable StagingNodes staging;

    WholeCluster(
            long seed,
            QuorumSabotage ofQuorum,
            Sabotage ofStorage,
            StatePool states,
            @Nullable MistakeKind mistake,
            @Nullable Consumer<String> trace) {
        this(seed, ofQuorum, ofStorage, states, mistake, false, trace);
    }

    /** @param hasBuckets whether the WALs are express WALs or have a store of their own */
    WholeCluster(
            long seed,
            QuorumSabotage ofQuorum,
            Sabotage ofStorage,
            StatePool states,
            @Nullable MistakeKind mistake,
            boolean hasBuckets,
            @Nullable Consumer<String> trace) {
        this.states = states;
        this.quorum = new QuorumWorld(seed, ofQuorum, states, trace, member -> new RealStorage(this, member));
        this.storage = new World(
                new World.Ground(quorum.time, quorum.random, quorum.counts, quorum.process, ORPHAN_GRACE_MS),
                hasBuckets ? WalBuckets.LANES : mistake == null ? LANES : mistake.lanes(),
                ofStorage,
                states);
        this.random = quorum.random.fork();
        this.truth = new ClusterState(states.lend());
        storage.found(this);
        quorum.hasLongOutages = true;
        quorum.mayLoseBroker = !storage.lanes.contains("block") && mistake != MistakeKind.LANES_CHANGE;
        int walBytes = WAL_BLOCK_BYTES * (int) random.between(18, 62);
        this.volumes = new Volumes(storage, quorum.nodes.size(), walBytes);
        quorum.nodes.forEach(node -> settings.add(new Settings(storage.store, storage.lanes)));
        truth.load(List.of(beginning()).iterator(), Snapshots.BOOTSTRAP_SNAPSHOT_ID, 0);
        quorum.ledger.onCommitted(batch -> truth.apply(List.of(batch).iterator()));
        if (hasBuckets) {
            ExpressAudit audit = storage.addBuckets(QuorumWorld.SESSION_MS).audit();
            quorum.ledger.onCommitted(batch -> {
                truth.apply(List.of(batch).iterator());
                audit.committed(truth.image());
            });
        }
        this.operator = mistake == null ? null : new Operator(this, seed, mistake);
    }

    /** What voters are formatted with. */
    private static Batch<ApiMessageAndVersion> beginning() {
        return Batch.data(0, 0, 0, 0, QuorumWorld.beginning());
    }

    QuorumWorld quorum() {
        return quorum;
    }

    World storage() {
        return storage;
    }

    MetadataImage image() {
        return truth.image();
    }

    @Override
    public Manifests manifests() {
        return truth.manifests();
    }

    Volumes volumes() {
        return volumes;
    }

    Settings settings(int brokerId) {
        return settings.get(brokerId);
    }

    /** The operator that makes a mistake in this run, or null if there is none. */
    @Nullable
    Operator operator() {
        return operator;
    }

    /** Call it before the run starts. */
    void enable(FeatureLoad load) {
        feature = load;
    }

    /** Null in a run without a feature. */
    @Nullable
    FeatureLoad feature() {
        return feature;
    }

    /** Call it before the run starts. */
    void enableUndo() {
        UndoLoad load = new UndoLoad(this);
        undoLoad = load;
        quorum.ledger.onCommitted(batch -> {
            truth.apply(List.of(batch).iterator());
            load.onCommit();
        });
    }

    /** Null in a run without undo. */
    @Nullable
    UndoLoad undoLoad() {
        return undoLoad;
    }

    @Override
    public UndoState undo() {
        return truth.undo();
    }

    /** Call it before the run starts. */
    void enableStaging() {
        staging = new StagingNodes(this);
        quorum.ledger.onCommitted(batch -> {
            CatalogEntries before = catalog();
            truth.apply(List.of(batch).iterator());
            if (!catalog().equals(before)) {
                quorum.time.trace(
                        quorum.process,
                        () -> "has the staged objects " + catalog().stagedObjects());
            }
        });
    }

    /** Null in a run without staged objects. */
    @Nullable
    StagingNodes staging() {
        return staging;
    }

    @Override
    public Optional<byte[]> stagedCopy(long objectId) {
        return staging == null ? Optional.empty() : staging.copyOf(objectId);
    }

    CatalogEntries catalog() {
        return truth.catalog();
    }

    long appliedOffset() {
        return truth.appliedOffset();
    }

    long streamId(TopicPartition partition) {
        return manifests()
                .streamId(image().topics().getTopic(partition.topic()).id(), partition.partition())
                .orElseThrow();
    }

    /** Tables that follow the log from its beginning until they are led astray. */
    OtherTables otherTables(SimRandom ofTables) {
        OtherTables tables = new OtherTables(states.lend(), ofTables);
        tables.follow(beginning());
        quorum.ledger.onCommitted(batch -> {
            truth.apply(List.of(batch).iterator());
            tables.follow(batch);
        });
        return tables;
    }

    /** The operator accepts that the next owners of the broker's partitions may find fewer records than were acknowledged. */
    void discardWal(SimNode node) {
        storage.ledger.streams().forEach(stream -> {
            StreamState state = manifests().stream(stream.streamId).orElseThrow();
            if (state.ownerId() == node.id()) {
                storage.ledger.mayLose(stream.streamId, state.leaderEpoch() + 1);
            }
        });
    }

    /** Whether the broker has acknowledged records that are in no object. */
    boolean hasUncommitted(SimNode node) {
        return storage.ledger.streams().stream().anyMatch(stream -> {
            StreamState state = manifests().stream(stream.streamId).orElseThrow();
            var last = stream.acknowledged.lastEntry();
            return state.ownerId() == node.id()
                    && last != null
                    && last.getValue().endOffset() > state.endOffset();
        });
    }

    /** What serves on a node at present. */
    @Nullable
    RealStorage serving(int brokerId) {
        NodeRun run = brokerId < 0 ? null : quorum.nodes.get(brokerId).run();
        Member broker = run == null ? null : run.broker();
        return broker == null ? null : (RealStorage) broker.storage();
    }

    /** Clients get metadata from any node and it may be stale, so a request can go to any process that has the stream open. */
    @Override
    public @Nullable ServingProcess serverOf(long streamId) {
        if (random.chance(0.3)) {
            List<RealStorage> open = quorum.brokers().stream()
                    .map(broker -> (RealStorage) broker.storage())
                    .filter(each -> each.partition(streamId) != null)
                    .toList();
            if (!open.isEmpty()) {
                return open.get(random.below(open.size()));
            }
        }
        return truth.manifests().stream(streamId)
                .map(stream -> serving(stream.ownerId()))
                .orElse(null);
    }

    @Override
    public SimDisk disk(int brokerId) {
        return volumes.own(brokerId);
    }

    /** Of nodes that have applied all. */
    @Override
    public Map<Integer, Manifests> copies() {
        Map<Integer, Manifests> copies = new TreeMap<>();
        for (NodeRun run : quorum.runs()) {
            if (run.quorum().keepsEverything() && run.quorum().state().appliedOffset() == truth.appliedOffset()) {
                copies.put(run.id(), run.quorum().manifests());
            }
        }
        return copies;
    }
}
