// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Everything that exists in one run. */
public final class World {
    /** How long after its sending a request may still take effect. */
    public static final int MAX_LATE_MS = 4_000;

    /** The retention of a dead WAL's fence, which exceeds the lifetime of a zombie and the delay of a request. */
    public static final long FENCE_RETENTION_MS = 30_000;

    static final List<List<String>> LANES =
            List.of(List.of("block"), List.of("s3"), List.of("s3"), List.of("block", "s3"), List.of("s3", "block"));

    /** The age at which an object unknown to the quorum is garbage: more than twice the maximum duration of a commit. */
    public final long orphanGraceMs;

    public final SimTime time;
    public final SimRandom random;
    public final Swarm swarm;
    public final FaultCounts counts;
    public final SimStore store;
    public final Sabotage sabotage;
    public final StatePool states;
    /** Networks, store and clients: never dies. */
    public final SimProcess process;

    public final Ledger ledger;
    /** Names of the WAL lanes that brokers run; the order counts where streams are opened as in the shipped broker. */
    public final List<String> lanes;

    /** Whether brokers have a disk cache. */
    public final boolean hasDiskTier;
    /** Whether brokers compact. */
    public final boolean compacts;
    /** Whether brokers also compact streams that they do not lead, as after a move or in an earlier release. */
    public final boolean compactsAllStreams;

    /** The streams that brokers compact besides those of the ledger. */
    public final Set<Long> otherCompactedStreams = new TreeSet<>();

    public final List<SimBroker> brokers = new ArrayList<>();
    private @Nullable SimQuorum quorum;
    private @Nullable Cluster cluster;
    private @Nullable WalBuckets buckets;
    private @Nullable DiskNodes nodes;
    private int processes;

    /**
     * What runs of several kinds have in common.
     *
     * @param process never dies; null if one has to be made
     */
    public record Ground(
            SimTime time,
            SimRandom random,
            FaultCounts counts,
            @Nullable SimProcess process,
            long orphanGraceMs) {}

    /** The storage of brokers whose quorum is {@link SimQuorum}. */
    public World(
            long seed,
            List<List<String>> lanes,
            Sabotage sabotage,
            StatePool states,
            @Nullable Consumer<String> trace) {
        this(
                new Ground(new SimTime(trace), new SimRandom(seed), new FaultCounts(), null, 10_000),
                lanes,
                sabotage,
                states);
    }

    /** The storage of brokers that others run on {@code environment}, with some of {@code lanes}. */
    public World(Ground environment, List<List<String>> lanes, Sabotage sabotage, StatePool states) {
        this.orphanGraceMs = environment.orphanGraceMs;
        this.time = environment.time;
        this.random = environment.random;
        this.counts = environment.counts;
        this.swarm = new Swarm(random);
        this.lanes = lanes.get(random.below(lanes.size()));
        this.hasDiskTier = random.chance(0.5);
        this.compacts = random.chance(0.6);
        this.compactsAllStreams = random.chance(0.4);
        this.sabotage = sabotage;
        this.states = states;
        this.process = environment.process == null ? newProcess("world") : environment.process;
        this.store = new SimStore(time);
        this.ledger = new Ledger(this);
    }

    public SimProcess newProcess(String name) {
        return new SimProcess(time, random.fork(), name, processes++, random.between(1_000, 5_000_000));
    }

    /** Whether others can read all that a dead broker has left. */
    public boolean allowsTakeover() {
        return !lanes.contains("block") && brokers.size() > 1;
    }

    /** Puts the WALs into stores of their own. Call it before a broker starts. */
    public WalBuckets addBuckets(long leaseMs) {
        WalBuckets added = new WalBuckets(this, leaseMs);
        buckets = added;
        return added;
    }

    /** Null in a run whose slots are all in {@link #store}. */
    public @Nullable WalBuckets buckets() {
        return buckets;
    }

    /** Puts the express WALs on the disks of nodes. Call it before a broker starts. */
    DiskNodes addDiskNodes() {
        DiskNodes added = new DiskNodes(this);
        nodes = added;
        return added;
    }

    /** Null in a run without replicated WALs. */
    @Nullable
    DiskNodes diskNodes() {
        return nodes;
    }

    /** Whether some slots are outside {@link #store}. */
    boolean hasWalStores() {
        return buckets != null || nodes != null;
    }

    public SimQuorum quorum() {
        return Objects.requireNonNull(quorum);
    }

    public void found(SimQuorum founded) {
        quorum = founded;
        cluster = new StorageCluster(this);
    }

    public Cluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    public void found(Cluster founded) {
        cluster = founded;
    }

    /** The broker that the quorum names as the stream's owner. */
    public SimBroker ownerOf(long streamId) {
        int owner = quorum().state().manifests().stream(streamId).orElseThrow().ownerId();
        return brokers.get(owner);
    }
}
