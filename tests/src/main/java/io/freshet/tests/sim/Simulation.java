// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** One run: a cluster is founded, used, hurt, healed and audited. */
final class Simulation {
    private static final long STEP_MS = 250;
    private static final long HEAL_LIMIT_MS = 120_000;
    private static final long LEASE_MS = 2_000;

    /** Waiting for the sweeps costs as much as the rest of a run. */
    private static final double SETTLED_BUCKET_RUNS = 0.2;

    private static final double QUIET_RUNS = 0.4;
    private static final double OUTAGE_RUNS = 0.3;
    private static final long QUIET_MS = 3_000;

    private final World world;
    private final Chaos chaos;
    private final @Nullable BucketChaos bucketChaos;
    private final @Nullable DiskNodeChaos diskNodeChaos;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimConsumer> consumers = new ArrayList<>();

    private boolean needsOperator;

    /** Where the slots are. */
    private enum Stores {
        MAIN,
        BUCKETS,
        REPLICAS
    }

    private Simulation(
            long seed, Stores stores, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        List<List<String>> lanes = switch (stores) {
            case MAIN -> World.LANES;
            case BUCKETS -> WalBuckets.LANES;
            case REPLICAS -> DiskNodes.LANES;
        };
        this.world = new World(seed, lanes, sabotage, states, trace);
        world.found(new SimQuorum(world, states.lend()));
        this.chaos = new Chaos(world);
        this.bucketChaos =
                stores == Stores.BUCKETS ? new BucketChaos(world, world.addBuckets(LEASE_MS), STEP_MS) : null;
        this.diskNodeChaos = stores == Stores.REPLICAS ? new DiskNodeChaos(world, world.addDiskNodes(), chaos) : null;
    }

    /** Runs one seed. An exception that the product throws where it must not counts as a violation. */
    static Outcome run(long seed, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        return run(seed, Stores.MAIN, sabotage, states, trace);
    }

    /** A short run with dense faults, whose WALs are express WALs or have a store of their own. */
    static Outcome runOnBuckets(long seed, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        return run(seed, Stores.BUCKETS, sabotage, states, trace);
    }

    /** A run whose express WALs are replicated on the disks of nodes. */
    static Outcome runOnReplicas(long seed, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        return run(seed, Stores.REPLICAS, sabotage, states, trace);
    }

    private static Outcome run(
            long seed, Stores stores, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        try {
            Simulation simulation = new Simulation(seed, stores, sabotage, states, trace);
            try {
                simulation.run();
            } catch (RuntimeException | AssertionError e) {
                simulation.world.ledger.violated(
                        "Something threw: " + e + " at " + (e.getStackTrace().length > 0 ? e.getStackTrace()[0] : "?"));
                if (trace != null) {
                    java.io.StringWriter stack = new java.io.StringWriter();
                    e.printStackTrace(new java.io.PrintWriter(stack));
                    trace.accept(stack.toString());
                }
            }
            World world = simulation.world;
            return new Outcome(
                    seed,
                    world.time.hash(),
                    world.time.eventCount(),
                    world.ledger.acknowledgedCount(),
                    world.ledger.consumedCount(),
                    world.counts,
                    world.ledger.violation());
        } finally {
            states.takeAllBack();
        }
    }

    private void run() {
        found();
        use();
        if (isFine()) {
            heal();
        }
        DiskNodes nodes = world.diskNodes();
        if (isFine() && nodes != null) {
            rest(nodes);
        }
        if (isFine() && nodes != null && world.random.chance(OUTAGE_RUNS)) {
            takeOverDuringOutage(nodes);
        }
        if (isFine() && (bucketChaos == null || world.random.chance(SETTLED_BUCKET_RUNS))) {
            settle();
        }
    }

    private boolean isFine() {
        return world.ledger.violation() == null && !needsOperator;
    }

    /** New partitions are assigned to brokers that have reported that they are ready. */
    private void unfenceAll() {
        SimQuorum quorum = world.quorum();
        quorum.state()
                .image()
                .cluster()
                .brokers()
                .values()
                .forEach(broker -> quorum.controller()
                        .heartbeat(new BrokerHeartbeat(broker.id(), broker.epoch(), Long.MAX_VALUE, true, false)));
        runUntil(
                60_000,
                () -> quorum.state().image().cluster().brokers().values().stream()
                        .noneMatch(BrokerRegistration::fenced),
                () -> "brokers stay fenced");
    }

    private void found() {
        if (bucketChaos != null) {
            bucketChaos.beforeOpening();
        }
        int brokers = world.hasWalStores() ? 2 + world.random.below(3) : 1 + world.random.below(4);
        int partitions = 1 + world.random.below(5);
        int walBytes = 8192 + 4096 * (int) world.random.between(16, 60);
        for (int id = 0; id < brokers; id++) {
            SimBroker broker = new SimBroker(world, id, walBytes);
            world.brokers.add(broker);
            broker.start();
        }
        runUntil(60_000, () -> world.brokers.stream().allMatch(SimBroker::isServing), () -> "brokers do not start");
        unfenceAll();
        CreateTopicsRequestData request = new CreateTopicsRequestData()
                .setTopics(new CreatableTopicCollection(List.of(new CreatableTopic()
                                .setName("t")
                                .setNumPartitions(partitions)
                                .setReplicationFactor((short) 1))
                        .iterator()));
        world.quorum().controller().createTopics(request, Set.of());
        runUntil(60_000, () -> !world.quorum().state().image().topics().isEmpty(), () -> "no topic is made");
        TopicImage topic = world.quorum()
                .state()
                .image()
                .topics()
                .topicsById()
                .values()
                .iterator()
                .next();
        for (int partition = 0; partition < partitions; partition++) {
            long streamId = world.quorum()
                    .state()
                    .manifests()
                    .streamId(topic.id(), partition)
                    .orElseThrow();
            world.ledger.add(streamId);
            int producersOfStream = 1 + world.random.below(2);
            for (int i = 0; i < producersOfStream; i++) {
                producers.add(new SimProducer(world, 100L * partition + i, streamId));
            }
            consumers.add(new SimConsumer(world, streamId));
        }
        producers.forEach(SimProducer::start);
        consumers.forEach(SimConsumer::start);
    }

    private void use() {
        chaos.start();
        if (bucketChaos != null) {
            bucketChaos.start();
            new TakeoverChaos(world, Objects.requireNonNull(world.buckets()), bucketChaos, chaos).start();
        }
        if (diskNodeChaos != null) {
            diskNodeChaos.start();
        }
        long endMs = world.time.nowMs() + world.random.between(5_000, bucketChaos == null ? 30_000 : 15_000);
        while (world.time.nowMs() < endMs && isFine()) {
            world.time.runUntilMs(world.time.nowMs() + STEP_MS);
            if (world.random.chance(0.02)) {
                new Audit(world).nothingIsLost();
            }
        }
    }

    private void heal() {
        new Audit(world).nothingIsLost();
        chaos.end();
        if (bucketChaos != null) {
            bucketChaos.end();
        }
        if (diskNodeChaos != null) {
            diskNodeChaos.end();
        }
        producers.forEach(SimProducer::stop);
        runUntil(
                HEAL_LIMIT_MS,
                () -> producers.stream().allMatch(SimProducer::isDone)
                        && world.brokers.stream().allMatch(SimBroker::servesAllItOwns),
                this::whatIsDown);
        if (isFine()) {
            new Audit(world).nothingIsLost();
        }
    }

    /** The WALs return to good placements, and then write without faults. */
    private void rest(DiskNodes nodes) {
        PlacementAudit audit = new PlacementAudit(world, nodes);
        runUntil(
                HEAL_LIMIT_MS,
                () -> {
                    nodes.unregisterEmptyRacks();
                    return audit.isSettled();
                },
                audit::whatIsUnsettled);
        if (!isFine() || !world.random.chance(QUIET_RUNS)) {
            return;
        }
        nodes.beSteady();
        List<SimProducer> quiet = new ArrayList<>();
        world.ledger
                .streams()
                .forEach(stream -> quiet.add(new SimProducer(world, 1_000 + quiet.size(), stream.streamId)));
        quiet.forEach(SimProducer::start);
        world.time.runUntilMs(world.time.nowMs() + QUIET_MS);
        Runnable checkCopies = audit.countCopies();
        world.time.runUntilMs(world.time.nowMs() + QUIET_MS);
        quiet.forEach(SimProducer::stop);
        runUntil(HEAL_LIMIT_MS, () -> quiet.stream().allMatch(SimProducer::isDone), () -> "producers wait: " + quiet);
        checkCopies.run();
    }

    private void takeOverDuringOutage(DiskNodes nodes) {
        Ledger.Stream stream = world.ledger.streams().get(0);
        SimProducer producer = new SimProducer(world, 2_000, stream.streamId);
        producers.add(producer);
        producer.start();
        world.time.runUntilMs(world.time.nowMs() + world.random.between(200, 1_000));
        OutageTakeover outage = new OutageTakeover(world, nodes, chaos, world.ownerOf(stream.streamId));
        runUntil(OutageTakeover.SEAL_LIMIT_MS, outage::isSealed, () -> "a takeover waits: " + outage);
        outage.restartNode();
        producer.stop();
        runUntil(OutageTakeover.RESTART_LIMIT_MS, outage::hasRestarted, () -> "a start waits: " + outage);
        outage.end();
        runUntil(
                HEAL_LIMIT_MS,
                () -> producer.isDone() && world.brokers.stream().allMatch(SimBroker::servesAllItOwns),
                this::whatIsDown);
    }

    private String whatIsDown() {
        return "the cluster does not recover: producers wait: "
                + producers.stream().filter(producer -> !producer.isDone()).toList() + "; brokers that do not serve: "
                + world.brokers.stream()
                        .filter(broker -> !broker.servesAllItOwns())
                        .toList();
    }

    private void settle() {
        List<CompletableFuture<Void>> uploads = new ArrayList<>();
        for (SimBroker broker : world.brokers) {
            broker.upload(uploads);
        }
        runUntil(
                HEAL_LIMIT_MS,
                () -> uploads.stream().allMatch(CompletableFuture::isDone),
                () -> "uploads do not end although everything is healed");
        uploads.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .findFirst()
                .ifPresent(failed -> world.ledger.violated("An upload fails after everything is healed: " + failed));
        if (!isFine()) {
            return;
        }
        consumers.forEach(SimConsumer::stop);
        world.time.runUntilMs(world.time.nowMs() + World.MAX_LATE_MS + 2 * world.orphanGraceMs);
        runUntil(HEAL_LIMIT_MS, () -> leftOver() == null, () -> String.valueOf(leftOver()));
        if (isFine()) {
            new Audit(world).everythingIsCommitted(chaos.clocksWereSteady());
        }
        world.brokers.forEach(SimBroker::close);
        world.time.runUntilMs(world.time.nowMs() + World.MAX_LATE_MS);
        if (isFine()) {
            new Audit(world).everythingIsCommitted(chaos.clocksWereSteady());
            // What a retired WAL leaves in a store with a new mark needs the sweepers, which have stopped.
            world.ledger.check(bucketChaos != null || leftOver() == null, () -> String.valueOf(leftOver()));
        }
    }

    private @Nullable String leftOver() {
        return new WalAudit(world, world.quorum().state().manifests()).leftOver();
    }

    private void runUntil(long limitMs, BooleanSupplier condition, Supplier<String> otherwise) {
        long endMs = world.time.nowMs() + limitMs;
        while (!condition.getAsBoolean() && isFine()) {
            WalBuckets buckets = world.buckets();
            if (buckets != null && world.swarm.isHealed() && buckets.needsOperator()) {
                // Nothing may be guessed meanwhile: the ledger and the audit keep watching.
                world.counts.add("WAL has lost two stores and waits for an operator");
                world.time.runUntilMs(world.time.nowMs() + 5 * LEASE_MS);
                needsOperator = true;
                return;
            }
            if (world.time.nowMs() >= endMs) {
                world.ledger.violated("After " + limitMs + " ms, " + otherwise.get());
                return;
            }
            world.time.runUntilMs(world.time.nowMs() + STEP_MS);
        }
    }
}
