// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.kit.Leftovers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/**
 * Clients that write unique values and record a history, and the check of that history. Used by one thread.
 *
 * <pre>{@code
 * try (Workload workload = clients.workload("orders", 6).producers(3, 100).start()) {
 *     workload.awaitProgress(); // before and after each fault
 *     workload.verify();
 * }
 * }</pre>
 */
public final class Workload implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(150);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(5);
    private static final int RECORDS_PER_CHECK = 1_000_000;

    private final WorkloadOptions options;
    private final Path historyFile;
    private final WorkloadState state;
    private final WorkloadState transactions;
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final Availability availability;
    private final List<SendingClient> producers = new ArrayList<>();
    private final List<TransactingClient> transactors = new ArrayList<>();
    private final List<Prober> probers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private Workload(WorkloadOptions options, Path historyFile) throws IOException {
        this.options = options;
        this.historyFile = historyFile;
        this.state = new WorkloadState(options, HistoryWriter.create(historyFile));
        this.transactions = options.isSteady ? state : state.withTransactions();
        this.availability = new Availability(state.partitions());
    }

    /**
     * Clients that retry through outages, on existing partitions. Other clients may write values of less than 20 bytes to them, which are
     * ignored.
     */
    public static WorkloadOptions steady(Map<String, ?> connection, List<TopicPartition> partitions) {
        return new WorkloadOptions(connection, partitions, true);
    }

    /**
     * Probes, and clients with various timeouts, on a new topic. Transactions use a second new topic, with a {@code read_committed}
     * consumer for each transactor.
     */
    public static WorkloadOptions mixed(String bootstrap, String topic, int partitions) {
        return new WorkloadOptions(Map.of("bootstrap.servers", bootstrap), partitionsOf(topic, partitions), false);
    }

    /** The first {@code count} partitions of a topic. */
    public static List<TopicPartition> partitionsOf(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
    }

    static Workload start(WorkloadOptions options, Path historyFile)
            throws IOException, InterruptedException, ExecutionException {
        if (!options.isSteady) {
            String topic = options.partitions.get(0).topic();
            try (Admin admin = Admin.create(options.connection)) {
                List<NewTopic> topics = Stream.of(topic, topic + WorkloadState.TRANSACTIONS_SUFFIX)
                        .map(name -> new NewTopic(name, options.partitions.size(), options.replicas)
                                .configs(options.topicConfigs))
                        .toList();
                admin.createTopics(topics).all().get();
            }
        }
        Workload workload = new Workload(options, historyFile);
        Leftovers.add(workload::abort);
        workload.startClients();
        return workload;
    }

    /** Reads both topics of an earlier mixed workload to their ends, into a history of its own. Returns whether it finished in time. */
    public static boolean readAll(String bootstrap, String topic, int partitions, Path historyFile, Duration timeout)
            throws IOException, InterruptedException {
        try (Workload reader = new Workload(mixed(bootstrap, topic, partitions), historyFile)) {
            new StableEnds(reader.state).await();
            return reader.finish(timeout).isEmpty();
        }
    }

    private void startClients() {
        for (int i = 0; i < options.producers; i++) {
            producers.add(new SendingClient(state, options, i, acknowledgements));
            run("producer-" + i, producers.get(i));
        }
        if (options.group != null) {
            run("group", new GroupReader(state, options.group, List.copyOf(threads)));
        }
        for (int i = 0; i < options.consumers; i++) {
            run("consumer-" + i, consumer(state, i, options.seed + 1000));
        }

        for (int i = 0; i < options.transactors; i++) {
            transactors.add(new TransactingClient(transactions, options, i));
            run("transactor-" + i, transactors.get(i));
            if (!options.isSteady) {
                run("committed-reader-" + i, consumer(transactions, i, options.seed + 3000));
            }
        }
        if (!options.isSteady) {
            probe();
        }
    }

    private PollingClient consumer(WorkloadState topic, int number, long seed) {
        PollingClient.Manner[] manners = PollingClient.Manner.values();
        return new PollingClient(topic, seed + number, manners[number % manners.length], options.lifeSeconds);
    }

    private void run(String name, Runnable client) {
        Thread thread = new Thread(client, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((which, error) -> state.problem(name + " died: " + error));
        thread.start();
        threads.add(thread);
    }

    /** Probes all partitions until the prober is closed or the workload stops. */
    public Prober probe() {
        return probe(options.partitions);
    }

    public Prober probe(List<TopicPartition> partitions) {
        Prober prober = new Prober(
                state, partitions.stream().map(options.partitions::indexOf).toList(), availability, options.slowdown);
        probers.add(prober);
        run("prober", prober::run);
        return prober;
    }

    public Availability availability() {
        return availability;
    }

    /** The acknowledgements of the producers, without probes and transactions. */
    public Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** The transactions that have been committed so far. */
    public long commits() {
        return transactors.stream().mapToLong(TransactingClient::commits).sum();
    }

    public String transactionalId(int transactor) {
        return transactors.get(transactor).transactionalId();
    }

    /** Errors that clients met: who and what, and how often. They are no anomalies. */
    public Map<String, Long> errors() {
        return state.errors();
    }

    public void awaitProgress() {
        awaitProgress(TIMEOUT);
    }

    /**
     * Waits until each producer of a steady workload has more than ten new acknowledgements, and each transactor has committed a new
     * transaction. In a mixed workload, each partition must accept a probe, and one transaction must commit.
     */
    public void awaitProgress(Duration timeout) {
        List<BooleanSupplier> conditions = new ArrayList<>();
        if (options.isSteady) {
            for (SendingClient producer : producers) {
                long before = producer.acknowledged();
                conditions.add(() -> producer.acknowledged() > before + 10);
            }
            for (TransactingClient transactor : transactors) {
                long before = transactor.commits();
                conditions.add(() -> transactor.commits() > before + 1);
            }
        } else {
            long sinceNanos = System.nanoTime();
            long before = commits();
            conditions.add(
                    () -> availability.isAllUpSince(sinceNanos) && (transactors.isEmpty() || commits() > before));
        }
        require(
                await(timeout, () -> conditions.stream().allMatch(BooleanSupplier::getAsBoolean)),
                "no progress in " + timeout);
    }

    /** Waits until the producers have this many new acknowledgements. */
    public void awaitRecords(int count) {
        long target = acknowledgements.count() + count;
        require(await(() -> acknowledgements.count() >= target), "fewer than " + count + " records in " + TIMEOUT);
    }

    static boolean await(BooleanSupplier condition) {
        return await(TIMEOUT, condition);
    }

    private static boolean await(Duration timeout, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        return true;
    }

    /** Stops the clients, and waits for their requests in flight. */
    public void stop() {
        state.stop();
        transactions.stop();
        if (!await(STOP_TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive))) {
            threads.stream().filter(Thread::isAlive).forEach(thread -> state.problem(thread.getName() + " is stuck"));
        }
    }

    /** Stops the clients, and abandons their unacknowledged records. The workload can still be verified. */
    public void abort() {
        state.abort();
        transactions.abort();
        producers.forEach(SendingClient::abort);
        probers.forEach(Prober::close);
    }

    /**
     * Stops the clients, reads everything once more, and completes the history. The cluster must be healthy.
     *
     * @return the problems that the history does not show
     */
    public List<String> finish(Duration finalReads) throws InterruptedException, IOException {
        stop();
        new StableEnds(transactions).await();
        for (WorkloadState each : Stream.of(state, transactions).distinct().toList()) {
            if (!new FinalReader(each).read(finalReads)) {
                state.problem("the final polls of " + each.topic() + " did not reach all acknowledged offsets within "
                        + finalReads.toSeconds() + " s");
            }
        }
        state.history().close();
        return state.problems();
    }

    /**
     * Finishes the workload, checks its history, and returns the number of acknowledged records.
     *
     * @throws AssertionError for any anomaly or problem, or if no record was acknowledged
     */
    public long verify() throws InterruptedException, IOException {
        List<String> problems = finish(READ_TIMEOUT);
        // Without transactions, partitions are independent. Checking a few at a time limits the heap that a long run
        // needs.
        long passes = transactors.isEmpty()
                ? Math.min(state.partitions(), 1 + acknowledgements.count() / RECORDS_PER_CHECK)
                : 1;
        long acknowledged = 0;
        for (int pass = 0; pass < passes; pass++) {
            int remainder = pass;
            Checker.Verdict verdict =
                    HistoryReader.check(historyFile, key -> Math.floorMod(key.hashCode(), passes) == remainder);
            System.out.println(state.topic() + ": " + verdict.totals());
            require(verdict.isGood() && problems.isEmpty(), "anomalies " + verdict.findings());
            acknowledged += verdict.totals().acked();
        }
        require(acknowledged > 0, "no record was acknowledged");
        return acknowledged;
    }

    private void require(boolean holds, String failure) {
        if (!holds) {
            throw new AssertionError("Workload on %s with seed %d: %s; problems %s; client errors %s"
                    .formatted(state.topic(), options.seed, failure, state.problems(), errors()));
        }
    }

    @Override
    public void close() throws IOException {
        abort();
        state.history().close();
    }
}
