// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.DirectConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/** The phases of a workload that use only the Kafka protocol. Controlled by one thread. */
final class Traffic {
    private static final int BYSTANDER_LIMIT_MS = 15_000;
    private static final int BYSTANDER_ROUNDS = 4;

    final Ledger events;
    final Ledger repartition;
    private final Ledger orders;
    private final Ledger pings = new Ledger("pings", 2);
    private final Ledger archive = new Ledger("archive", 2 * BYSTANDER_ROUNDS);
    private final List<CleanedTopic> cleaned = new ArrayList<>();
    private final Plan plan;
    private final Target target;
    private final Report report;

    /** Creates the topics. */
    Traffic(Plan plan, Target target) throws Exception {
        this.plan = plan;
        this.target = target;
        report = target.report();
        events = new Ledger(plan.bulk().get(0).name(), plan.bulk().get(0).partitions());
        repartition = new Ledger(plan.bulk().get(1).name(), plan.bulk().get(1).partitions());
        orders = new Ledger("orders", plan.orders().partitions());
        for (Ledger ledger : ledgers()) {
            target.create(
                    ledger.topic,
                    ledger.partitions.size(),
                    Map.of("retention.ms", "-1", "max.message.bytes", "" + 9 * Plan.MIB));
        }
        for (Plan.Cleaned topic : plan.cleaned()) {
            cleaned.add(new CleanedTopic(plan, topic, target));
        }
        try (RawProducer producer = new RawProducer(target, archive)) {
            producer.write(0, archive.partitions.size(), new Plan.Batches(5, 100_000, "none"), new SplittableRandom(0));
        }
    }

    List<Ledger> ledgers() {
        return List.of(events, repartition, orders, pings, archive);
    }

    /** Returns the records of all topics, which no longer change. */
    List<Ledger> freeze() throws Exception {
        List<Ledger> all = new ArrayList<>(ledgers());
        for (CleanedTopic topic : cleaned) {
            all.add(topic.freeze());
        }
        return all;
    }

    /** Writes everything, runs {@code afterLoad}, and replays while the clients of the load are still connected. */
    void run(Runnable afterLoad) {
        try (Tasks background = new Tasks(report)) {
            background.start("idle connections", () -> holdConnections(background));
            try (Tasks steady = new Tasks(report)) {
                cleaned.forEach(topic -> steady.start("producer of keys", () -> topic.write(steady)));
                report.step("load", () -> load(background));
                cleaned.forEach(topic -> report.step("cleanup", topic::checkRemoval));
            }
            afterLoad.run();
            report.step("warm replay", () -> replay("warm replay"));
        }
    }

    private void load(Tasks background) throws Exception {
        Consumers consumers = new Consumers(target, background);
        plan.readers().stream()
                .filter(readers -> !readers.behavior().isReplay())
                .forEach(readers -> consumers.start(readers, events, plan.loadMs()));
        consumers.group("orders", 1, 0, Map.of("fetch.max.wait.ms", 500), orders);
        if (plan.orders().shareConsumers() > 0) {
            consumers.shareGroup(plan.orders().shareConsumers(), orders);
        }
        try (Tasks tasks = new Tasks(report)) {
            Writers writers = new Writers(plan, target, tasks);
            writers.bulk(plan.bulk().get(0), events);
            writers.bulk(plan.bulk().get(1), repartition);
            IntStream.range(0, plan.orders().producers()).forEach(number -> writers.orders(orders, number));
            writers.moves(Stream.concat(
                            Stream.of(events.topic, repartition.topic, orders.topic),
                            plan.cleaned().stream().map(Plan.Cleaned::name))
                    .toList());
            withBystander(
                    "load",
                    1,
                    () -> target.eventually(
                            "load: writers that did not finish", Target.TIMEOUT.multipliedBy(2), tasks::running, 0));
        }
        consumers.check("load");
    }

    void replay(String phase) throws Exception {
        try (Tasks tasks = new Tasks(report)) {
            Consumers consumers = new Consumers(target, tasks);
            plan.readers().stream()
                    .filter(readers -> readers.behavior().isReplay())
                    .forEach(readers -> consumers.start(readers, events, 0));
            withBystander(phase, BYSTANDER_ROUNDS, () -> consumers.check(phase));
        }
    }

    /** A bystander runs during the action, and then for some rounds on partitions that it has not read in this phase. */
    private void withBystander(String phase, int laterRounds, Tasks.Action action) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        try (Tasks bystander = new Tasks(report)) {
            bystander.start("bystander of " + phase, () -> {
                for (int round = 0; !done.await(2, TimeUnit.SECONDS); round++) {
                    visit(phase, round % BYSTANDER_ROUNDS);
                }
                for (int round = 0; round < laterRounds && bystander.pause(200); round++) {
                    visit(phase, BYSTANDER_ROUNDS + round);
                }
            });
            action.run();
            done.countDown();
            target.await(Target.TIMEOUT.multipliedBy(3)).until(() -> bystander.running() == 0);
        }
    }

    private void visit(String phase, int partition) throws Exception {
        try (RawProducer producer = new RawProducer(target, pings)) {
            time(
                    phase + ": bystander's produce, ms",
                    () -> producer.write(0, 2, new Plan.Batches(1, 50_000, "none"), new SplittableRandom(partition)));
        }
        time(
                phase + ": bystander's read, ms",
                () -> target.read(List.of(archive.partitions.get(partition)), record -> {}));
    }

    private void time(String name, Tasks.Action action) throws Exception {
        long beginMs = Tasks.nowMs();
        try {
            action.run();
        } finally {
            report.atMost(name, Tasks.nowMs() - beginMs, BYSTANDER_LIMIT_MS);
        }
    }

    private void holdConnections(Tasks tasks) throws Exception {
        List<DirectConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < plan.idleConnections() && tasks.pause(0); i++) {
                connections.add(target.connect(i));
                connections.get(i).sendRequest(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
            }
            tasks.pause(Long.MAX_VALUE);
        } finally {
            connections.forEach(connection -> Utils.closeQuietly(connection, "connection"));
        }
    }

    private void verify(Ledger written) throws TimeoutException {
        Ledger read = written.emptyCopy();
        target.read(written.partitions, read::add);
        report.atMost(written.topic + ": missing or wrong records", written.differences(read), 0);
    }

    void verifyAll() throws Exception {
        for (Ledger written : ledgers()) {
            verify(written);
        }
        for (CleanedTopic topic : cleaned) {
            topic.checkRetained();
        }
    }
}
