// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.stream.StreamState;
import io.freshet.tests.sim.Audit;
import io.freshet.tests.sim.Ledger;
import io.freshet.tests.sim.SimConsumer;
import io.freshet.tests.sim.SimProducer;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.WalAudit;
import io.freshet.tests.sim.WalBuckets;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.SimNode;
import io.freshet.tests.sim.quorum.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** Producers and consumers of one topic's partitions, and faults of the store that holds them. */
final class RealWorkload implements Workload {
    private static final long FOUND_LIMIT_MS = 120_000;
    private static final long ASK_AGAIN_MS = 10_000;
    private static final double AUDITS = 0.02;
    private static final double TRANSACTIONS = 0.5;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final StoreChaos chaos;
    private final Strangers strangers;
    /** Null where an operator makes a mistake. */
    private final @Nullable TrimmingProducer trimming;

    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimConsumer> consumers = new ArrayList<>();
    /** Null in half of the runs without a mistake, and with every mistake but an unclean election. */
    private final @Nullable TransactionLoad transactions;

    /** Null in a run without a feature. Its clients replace {@link #producers} and {@link #consumers}. */
    private final @Nullable FeatureLoad feature;

    private final @Nullable UndoLoad undo;
    private final @Nullable StagingNodes staging;
    private long requestedAtMs;

    RealWorkload(WholeCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.chaos = new StoreChaos(cluster);
        this.feature = cluster.feature();
        this.undo = cluster.undoLoad();
        this.staging = cluster.staging();
        this.strangers = new Strangers(cluster);
        Operator operator = cluster.operator();
        boolean hasTransactions =
                operator == null ? random.chance(TRANSACTIONS) : operator.kind() == MistakeKind.UNCLEAN_ELECTION;
        this.transactions = hasTransactions ? new TransactionLoad(cluster) : null;
        chaos.watchPower();
        this.trimming = cluster.operator() == null ? new TrimmingProducer(cluster) : null;
    }

    private @Nullable TopicImage topic() {
        return cluster.image().topics().topicsByName().values().stream()
                .filter(topic -> !TransactionLoad.has(topic.name()))
                .filter(topic -> !topic.name().equals(TrimmingProducer.TOPIC))
                .min(Comparator.comparing(TopicImage::name))
                .orElse(null);
    }

    @Override
    public void start(Course course) {
        requestedAtMs = world.time.nowMs();
        course.runUntil(FOUND_LIMIT_MS, () -> hasTopic(course), () -> "no topic is made");
        TopicImage created = topic();
        if (created == null) {
            return;
        }
        course.keepTopic(created.name());
        for (int partition = 0; partition < created.partitions().size(); partition++) {
            long streamId =
                    cluster.manifests().streamId(created.id(), partition).orElseThrow();
            world.ledger.add(streamId);
            if (feature == null) {
                addClients(partition, streamId);
            }
        }
        if (feature != null) {
            feature.start(created);
        }
        producers.forEach(SimProducer::start);
        consumers.forEach(SimConsumer::start);
        if (transactions != null) {
            transactions.start(course);
        }
        if (undo != null) {
            undo.start(course);
        }
        if (staging != null) {
            staging.start();
        }
        chaos.start();
        strangers.start();
        if (trimming != null) {
            trimming.start();
        }
        world.ledger.onDiscarded(this::restart);
        Operator operator = cluster.operator();
        if (operator != null) {
            operator.start();
        }
    }

    private void addClients(int partition, long streamId) {
        int producersOfStream = 1 + random.below(2);
        for (int i = 0; i < producersOfStream; i++) {
            producers.add(new SimProducer(world, 100L * partition + i, streamId));
        }
        consumers.add(new SimConsumer(world, streamId));
    }

    private void restart(long streamId) {
        producers.stream().filter(producer -> producer.streamId() == streamId).forEach(SimProducer::restart);
        consumers.stream().filter(consumer -> consumer.streamId() == streamId).forEach(SimConsumer::restart);
    }

    /** A command that was lost is sent again, for another topic. */
    private boolean hasTopic(Course course) {
        if (topic() == null && world.time.nowMs() - requestedAtMs > ASK_AGAIN_MS) {
            requestedAtMs = world.time.nowMs();
            course.createTopic();
        }
        return topic() != null;
    }

    @Override
    public long longestUseMs() {
        return 90_000;
    }

    @Override
    public void step() {
        if (random.chance(AUDITS)) {
            audit();
        }
    }

    @Override
    public void heal() {
        audit();
        world.swarm.heal();
        if (staging != null) {
            staging.heal();
        }
        chaos.end();
        strangers.end();
        if (undo != null) {
            undo.stop();
        }
        if (trimming != null) {
            trimming.stop();
        }
        Operator operator = cluster.operator();
        if (operator != null) {
            operator.end();
        }
        producers.forEach(SimProducer::stop);
        if (feature != null) {
            feature.heal();
        }
        if (transactions != null) {
            transactions.stop();
        }
        cluster.quorum().nodes.forEach(SimNode::noticeDeath);
        for (NodeRun run : cluster.quorum().runs()) {
            run.process().setSkewMs(0);
        }
    }

    @Override
    public @Nullable String whoWaits() {
        List<SimProducer> waiting =
                producers.stream().filter(producer -> !producer.isDone()).toList();
        if (!waiting.isEmpty()) {
            return "waiting: " + waiting;
        }
        String inFeature = feature == null ? null : feature.whoWaits();
        return inFeature != null || transactions == null ? inFeature : transactions.whoWaits();
    }

    @Override
    public boolean needsOperator() {
        WalBuckets buckets = world.buckets();
        return buckets != null && world.counts.of("store is emptied") > 0 && buckets.needsOperator();
    }

    /** Everything is uploaded; then nothing is left that the quorum does not need. */
    @Override
    public void settle(Course course) {
        audit();
        if (feature != null) {
            feature.writeOnceMore(course);
        }
        if (transactions != null) {
            transactions.settle(course);
        }
        if (undo != null) {
            undo.settle(course);
        }
        cluster.quorum().brokers().forEach(broker -> broker.storage().upload());
        course.awaitCommitted();
        if (feature != null) {
            feature.readToEnd(course);
        }
        course.runUntil(Course.HEAL_LIMIT_MS, () -> unread() == null, () -> String.valueOf(unread()));
        consumers.forEach(SimConsumer::stop);
        world.time.runUntilMs(world.time.nowMs() + World.MAX_LATE_MS + 2 * world.orphanGraceMs);
        course.runUntil(Course.HEAL_LIMIT_MS, () -> leftOver() == null, () -> String.valueOf(leftOver()));
        if (feature != null) {
            feature.requireNothingLeft(course);
        }
        if (undo != null) {
            undo.requireNoCheckpoints(course);
        }
        if (course.isFine()) {
            new Audit(world).everythingIsCommitted(world.counts.of("wall clock jumps") == 0);
        }
    }

    /** What its consumer has not come to the end of; null if there is nothing such. */
    private @Nullable String unread() {
        for (Ledger.Stream stream : world.ledger.streams()) {
            StreamState state = cluster.manifests().stream(stream.streamId).orElseThrow();
            var last = stream.consumed.lastEntry();
            boolean isRead = last != null && last.getValue().endOffset() >= state.endOffset();
            boolean maySkip =
                    stream.trimAsked >= state.endOffset(); // consumers restart at a requested trim, completed or not
            if (!isRead && !maySkip && state.startOffset() < state.endOffset()) {
                return "the consumer of " + state + " has read up to " + last;
            }
        }
        return null;
    }

    private @Nullable String leftOver() {
        String staged = staging == null ? null : staging.leftOver();
        return staged != null ? staged : new WalAudit(world, cluster.manifests()).leftOver();
    }

    @Override
    public void audit() {
        new Audit(world).nothingIsLost();
    }

    @Override
    public @Nullable String violation() {
        return world.ledger.violation();
    }

    @Override
    public long acknowledged() {
        return world.ledger.acknowledgedCount();
    }

    @Override
    public long consumed() {
        return world.ledger.consumedCount();
    }
}
