// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.load.LoadReporter;
import io.freshet.broker.membership.LeaseExtension;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionContext;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.RejectionCounters;
import io.freshet.broker.partition.UndoAccess;
import io.freshet.broker.partition.WriteRules;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.broker.undo.UndoWork;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.state.ClusterState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.lifecycle.EndOfService;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.server.quorum.QuorumWalRegistry;
import io.freshet.server.quorum.QuorumWals;
import io.freshet.storage.StreamStorage;
import io.freshet.tests.sim.ProcessStorage;
import io.freshet.tests.sim.QuorumPorts;
import io.freshet.tests.sim.ServedPartition;
import io.freshet.tests.sim.ServingProcess;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.SimStaging;
import io.freshet.tests.sim.WalMaintenance;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.tests.sim.quorum.MemberStorage;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.tests.sim.whole.FeatureLoad.BrokerPart;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.jspecify.annotations.Nullable;

/** The real storage engine and the real partitions of one registration, wired as in the shipped broker. */
final class RealStorage implements MemberStorage, ServingProcess {
    private static final long CHECK_INTERVAL_MS = 50;
    private static final long WATCH_MS = 500;
    private static final int PRODUCER_EXPIRY_MS = 86_400_000;
    private static final LogConfig TOPIC_CONFIG = new LogConfig(Map.of());

    private final WholeCluster cluster;
    private final World world;
    private final Member member;
    private final SimProcess process;
    private final QuorumNode quorum;
    private @Nullable ProcessStorage opened;
    private @Nullable Serving serving;
    private @Nullable Cancellable walWatch;
    private @Nullable UndoWork undoWork;
    private @Nullable BrokerStaging staging;
    private List<String> lanesToOpen;
    private boolean isOver;

    /** What there is once the WAL is open. */
    private record Serving(
            ProcessStorage storage,
            Partitions partitions,
            WalMaintenance maintenance,
            LoadReporter loads,
            BrokerTransactions transactions,
            @Nullable BrokerPart feature) {}

    RealStorage(WholeCluster cluster, Member member) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.member = member;
        this.process = member.run().process();
        this.quorum = member.run().quorum();
        this.lanesToOpen = cluster.settings(member.id()).lanes();
    }

    @Override
    public SimProcess process() {
        return process;
    }

    @Override
    public WalLanes lanes() {
        Settings settings = cluster.settings(member.id());
        if (cluster.operator() == null) {
            WalLanes lanes = WalLanes.of(settings.lanes());
            return cluster.staging() == null ? lanes : lanes.withReplica(true);
        }
        try {
            StoreMark store = world.sabotage.checksStores()
                    ? new StoreStart(cluster, settings.store()).admit(QuorumWorld.CLUSTER_ID, settings)
                    : null;
            if (!world.sabotage.checksWals()) {
                return WalLanes.of(settings.lanes()).in(store);
            }
            WalLanes reported = new WalStart(cluster, member).claim().in(store);
            lanesToOpen = lanesToOpen(reported);
            return reported;
        } catch (FreshetException e) {
            notifyOperator(null, e);
            throw e;
        }
    }

    /** Those of the settings, and others that may hold records of earlier starts. */
    private List<String> lanesToOpen(WalLanes reported) {
        List<String> lanes = new ArrayList<>(cluster.settings(member.id()).lanes());
        if (reported.mayHoldBlock() && !lanes.contains(WalLanes.BLOCK)) {
            lanes.add(WalLanes.BLOCK);
        }
        if (!lanes.contains("s3") && !quorum.manifests().wals(member.id()).isEmpty()) {
            lanes.add("s3");
        }
        return lanes;
    }

    @Override
    public CompletableFuture<Void> open() {
        ProcessStorage storage = new ProcessStorage(
                world,
                new ProcessStorage.Place(
                        member.id(),
                        member.brokerEpoch(),
                        cluster.volumes().attached(member.id()),
                        cluster.settings(member.id()).store(),
                        lanesToOpen,
                        process),
                new QuorumPorts(
                        new QuorumMetadata(quorum),
                        new QuorumWalRegistry(quorum),
                        quorum.controller()::replaceSegments,
                        quorum.controller()::leaseJob,
                        new QuorumWals(quorum)),
                this::uploads);
        return storage.open().whenComplete(this::notifyOperator).thenRun(() -> {
            opened = storage;
            cluster.volumes().opened(member.id());
            if (isOver) {
                storage.close();
            }
        });
    }

    private SimStaging.Uploads uploads(ObjectStore bucket) {
        StagingNodes nodes = cluster.staging();
        if (nodes == null) {
            return SimStaging.Uploads.direct(world, bucket);
        }
        closeStaging(); // of a failed attempt
        staging = BrokerStaging.open(cluster, nodes, member.run(), bucket);
        return staging.uploads();
    }

    private void closeStaging() {
        if (staging != null) {
            staging.close();
        }
    }

    private void notifyOperator(@Nullable Void opened, @Nullable Throwable error) {
        Operator operator = cluster.operator();
        if (error != null && operator != null) {
            operator.rejected(member, FreshetException.of(error));
        }
    }

    @Override
    public void start() {
        ProcessStorage storage = opened;
        if (storage == null) {
            throw new IllegalStateException(member + " starts without storage");
        }
        WalMaintenance maintenance = new WalMaintenance(storage, member.id(), member.brokerEpoch());
        StreamStorage streams = storage.streams();
        Partitions partitions = new Partitions(
                member.ownership(),
                quorum.manifests(),
                (streamId, leaderEpoch, source) ->
                        quorum.manifestKept(streamId).thenCompose(kept -> streams.open(streamId, leaderEpoch, source)),
                new PartitionContext(
                        process,
                        topic -> TOPIC_CONFIG,
                        new ProducerStateManagerConfig(PRODUCER_EXPIRY_MS, false),
                        new RejectionCounters(storage.meters()),
                        topic -> null,
                        new TrafficByTopic(),
                        world.sabotage.reconcilesTransactions(),
                        new WriteRules(),
                        member.id() % 3), // So few producers per trailer that most partitions use state blocks.
                topic -> streams.laneNames().get(0),
                process,
                member.moving());
        partitions.addLeadershipListener(new Openings());
        if (cluster.undoLoad() != null) {
            UndoAccess undo = world.sabotage.undo(UndoAccess.of(quorum, topic -> TOPIC_CONFIG), quorum);
            partitions.writeRules().useUndo(undo);
            undoWork = new UndoWork(quorum, partitions::open, undo.defaults(), Long.MAX_VALUE, process, process);
        }
        LoadReporter loads = new LoadReporter(
                member.ownership(),
                partitions::open,
                report -> member.controller().reportLoads(report),
                process,
                process);
        BrokerTransactions transactions = new BrokerTransactions(cluster, member, partitions, TOPIC_CONFIG);
        FeatureLoad feature = cluster.feature();
        serving = new Serving(
                storage,
                partitions,
                maintenance,
                loads,
                transactions,
                feature == null ? null : feature.startBroker(member, storage, partitions, transactions.verifier()));
        MetadataImage image = quorum.image();
        onImage(ClusterState.deltaFromEmpty(image), image);
        awaitAllOpen(partitions);
    }

    /** The broker is ready when all that it owns is open. */
    private void awaitAllOpen(Partitions partitions) {
        if (isOver) {
            return;
        }
        int wanted = 0;
        for (TopicImage topic : quorum.image().topics().topicsById().values()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                wanted += partition.leader == member.id() ? 1 : 0;
            }
        }
        if (partitions.open().size() >= wanted) {
            member.ready();
            watch();
        } else {
            process.after(CHECK_INTERVAL_MS, "wait for partitions", () -> awaitAllOpen(partitions));
        }
    }

    private void watch() {
        EndOfService end = new EndOfService(reason -> {});
        end.watchMembership(member.membership());
        end.watchRegistration(quorum, member.ownership());
        end.failure().thenAccept(reason -> {
            world.counts.add("broker ends: " + reason.kind());
            if (end.mayRejoin() || isOver) {
                member.end(String.valueOf(reason.getMessage()));
            } else {
                world.time.trace(process, () -> "ends its process: " + reason.getMessage());
                member.run().restart();
            }
        });
        Serving present = serving;
        if (present != null) {
            // It ends with the lease.
            LeaseExtension.start(
                    member.membership().lease(),
                    world.sabotage.fenceChecks(present.storage::checkFence),
                    -1,
                    process,
                    process);
            walWatch = end.watchWal(present.storage::slotsFailure, process);
            check(present);
        }
    }

    /** A device that has failed is healed by a restart here. */
    private void check(Serving present) {
        if (isOver) {
            return;
        }
        present.storage.checkMemory();
        if (present.storage.deviceFailure().isPresent()) {
            world.counts.add("process stops after a device error");
            member.run().restart();
        } else {
            process.after(WATCH_MS, "look", () -> check(present));
        }
    }

    /** Reports to the ledger where streams were opened. */
    private final class Openings implements PartitionLogs.LeadershipListener {
        @Override
        public void onOpened(PartitionLog log) {
            Partition partition = (Partition) log;
            long streamId = partition.stream().streamId();
            world.time.note(process, "opens stream", streamId, partition.logEndOffset());
            world.counts.add("partition is opened");
            cluster.quorum().ledger.leases().opened(partition.id(), partition.leaderEpoch());
            if (partition.stream().committedEndOffset() < partition.logEndOffset()) {
                world.counts.add("partition opens with records of a WAL");
            }
            cluster.quorum()
                    .ledger
                    .opened(
                            streamId,
                            partition.leaderEpoch(),
                            member.ownership().toString());
            if (world.ledger.knows(streamId)) {
                world.ledger.opened(streamId, partition.leaderEpoch(), partition.logEndOffset());
            }
        }

        @Override
        public void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted) {
            world.time.note(process, "closes partition", partition.partition(), leaderEpoch);
        }
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image) {
        Serving present = serving;
        if (present != null && !isOver) {
            if (delta.clusterDelta() != null) {
                present.maintenance.check();
            }
            present.partitions.onChange(delta, image);
            if (undoWork != null) {
                undoWork.onChange(delta, image);
            }
            if (present.feature != null) {
                present.feature.onImage(image);
            }
        }
    }

    @Override
    public Optional<Partition> partition(TopicPartition name) {
        Serving present = serving;
        return present == null ? Optional.empty() : present.partitions.log(name);
    }

    @Override
    public Collection<Partition> partitions() {
        Serving present = serving;
        return present == null ? List.of() : present.partitions.open();
    }

    @Override
    public @Nullable ServedPartition partition(long streamId) {
        for (Partition partition : partitions()) {
            if (partition.stream().streamId() == streamId) {
                return new RealPartition(world, cluster.quorum().ledger.leases(), member, partition);
            }
        }
        return null;
    }

    /** Null while nothing is served. */
    @Nullable
    BrokerTransactions transactions() {
        Serving present = serving;
        return present == null ? null : present.transactions;
    }

    /** Null while nothing is served, and in a run without a feature. */
    @Nullable
    BrokerPart feature() {
        Serving present = serving;
        return present == null ? null : present.feature;
    }

    @Override
    public boolean takesAppends(TopicPartition name, int leaderEpoch) {
        return partition(name)
                .filter(partition ->
                        partition.leaderEpoch() == leaderEpoch && !partition.isFailed() && !partition.isParked())
                .isPresent();
    }

    @Override
    public CompletableFuture<Void> upload() {
        Serving present = serving;
        return present == null || isOver
                ? CompletableFuture.completedFuture(null)
                : present.storage.streams().uploadNow();
    }

    @Override
    public void closeCleanly() {
        upload().whenComplete((nothing, error) -> end());
    }

    @Override
    public void end() {
        isOver = true;
        Serving present = serving;
        serving = null;
        if (present != null) {
            if (present.feature != null) {
                present.feature.close();
            }
            if (undoWork != null) {
                undoWork.close();
            }
            present.loads.close();
            present.transactions.close();
            present.maintenance.close();
            present.partitions.close();
        }
        Cancellable watching = walWatch;
        if (watching != null) {
            watching.cancel();
        }
        ProcessStorage storage = opened;
        opened = null;
        if (storage != null) {
            storage.close();
        }
        closeStaging();
    }

    @Override
    public void processDied() {
        isOver = true;
        serving = null;
        ProcessStorage storage = opened;
        if (storage != null) {
            storage.forget();
        }
    }
}
