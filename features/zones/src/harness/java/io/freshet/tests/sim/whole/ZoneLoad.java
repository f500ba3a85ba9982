// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.tests.sim.ProcessStorage;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.zones.config.ZoneSettings;
import io.freshet.zones.config.ZoneSettings.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** The settings, clients and faults of a run with zone routing. */
final class ZoneLoad implements FeatureLoad {
    private static final long PRODUCER_IDS = 10_000;

    private final WholeCluster cluster;
    private final SimRandom random;
    private final ZoneSabotage sabotage;
    private final ZoneSettings settings;
    private final ZoneLoss loss;
    private final ZoneAudit audit;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<ZoneProducer> producers = new ArrayList<>();
    private final List<ZoneConsumer> consumers = new ArrayList<>();
    private @Nullable TransactionLedger transactions;
    private long healthySinceMs;

    ZoneLoad(WholeCluster cluster, ZoneSabotage sabotage) {
        this.cluster = cluster;
        this.random = cluster.storage().random.fork();
        this.sabotage = sabotage;
        this.settings = new ZoneSettings(random.chance(0.6) ? Routing.STRICT : Routing.ON, random.below(200));
        this.loss = new ZoneLoss(cluster.quorum());
        this.audit = new ZoneAudit(cluster, loss, settings.isStrict());
        cluster.quorum().racks = random.chance(0.7) ? 3 : 2;
    }

    ZoneSabotage sabotage() {
        return sabotage;
    }

    ZoneSettings settings() {
        return settings;
    }

    ZoneAudit audit() {
        return audit;
    }

    @Override
    public BrokerPart startBroker(Member member, ProcessStorage storage, Partitions led, TransactionVerifier verifier) {
        return new ZoneBroker(cluster, this, member, storage, led, verifier);
    }

    @Override
    public Sender sender(SimRandom clientRandom, String transactionalId, short produceVersion) {
        return new ZoneSender(cluster.storage(), new ZoneClient(cluster, clientRandom), transactionalId, produceVersion)
                ::send;
    }

    @Override
    public void start(TopicImage topic) {
        cluster.storage().time.trace(cluster.storage().process, () -> settings + " on " + cluster.storage().lanes);
        IntStream.range(0, topic.partitions().size()).forEach(i -> partitions.add(new TopicPartition(topic.name(), i)));
        for (int i = 2 + random.below(2); i > 0; i--) {
            producers.add(new ZoneProducer(cluster, partitions, i * PRODUCER_IDS));
        }
        producers.forEach(ZoneProducer::start);
        partitions.forEach(partition -> read(partition, null));
        read(partitions.get(0), null);
        if (random.chance(0.7)) {
            loss.start();
        }
    }

    @Override
    public void readCommitted(List<TopicPartition> transactional, TransactionLedger ledger) {
        transactions = ledger;
        transactional.forEach(partition -> read(partition, ledger));
    }

    private void read(TopicPartition partition, @Nullable TransactionLedger ledger) {
        ZoneConsumer consumer = new ZoneConsumer(cluster, audit, partition, ledger);
        consumers.add(consumer);
        consumer.fetch();
    }

    @Override
    public void heal() {
        loss.end();
        producers.forEach(ZoneProducer::stop);
    }

    @Override
    public @Nullable String whoWaits() {
        List<ZoneProducer> waiting =
                producers.stream().filter(producer -> !producer.isDone()).toList();
        return waiting.isEmpty() ? null : "waiting: " + waiting;
    }

    /** The cluster has recovered, so the relays must work again. */
    @Override
    public void writeOnceMore(Course course) {
        cluster.storage().time.runUntilMs(cluster.storage().time.nowMs() + World.MAX_LATE_MS);
        healthySinceMs = cluster.storage().time.wallMs();
        producers.forEach(ZoneProducer::sendBurst);
        course.runUntil(Course.HEAL_LIMIT_MS, () -> whoWaits() == null, () -> String.valueOf(whoWaits()));
    }

    /** Everything is committed. New consumers read it all through zone readers, and the others reach the end. */
    @Override
    public void readToEnd(Course course) {
        partitions.forEach(partition -> read(partition, null));
        course.runUntil(
                Course.HEAL_LIMIT_MS,
                () -> consumers.stream().allMatch(ZoneConsumer::isAtEnd),
                () -> "consumers do not reach the end: "
                        + consumers.stream()
                                .filter(Predicate.not(ZoneConsumer::isAtEnd))
                                .toList());
        consumers.forEach(ZoneConsumer::stop);
        if (transactions != null && course.isFine()) {
            transactions.evaluate();
        }
    }

    @Override
    public void requireNothingLeft(Course course) {
        if (course.isFine()) {
            audit.requireNothingLeft(course, healthySinceMs);
        }
    }
}
