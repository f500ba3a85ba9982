// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TableCluster;
import io.freshet.tables.api.TableDetails;
import io.freshet.tables.api.TableEngine;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TableProblems;
import io.freshet.tables.api.TableSample;
import io.freshet.tables.api.TableService;
import io.freshet.tables.api.TableState;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.CatalogDialect;
import io.freshet.tables.engine.catalog.CatalogErrors;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.lineage.Lineage;
import io.freshet.tables.engine.maintenance.Erasure;
import io.freshet.tables.engine.rest.RestCatalog;
import io.freshet.tables.engine.store.MetadataMemory;
import io.freshet.tables.engine.writers.RoundQueue;
import io.freshet.tables.engine.writers.TaskMessages;
import io.freshet.tables.engine.writers.WriterBrokers;
import io.freshet.tables.engine.writers.WriterMeters;
import io.freshet.tables.engine.writers.WriterTasks;
import io.micrometer.core.instrument.Meter;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the rounds of this server's tables, and serves queries about any table in the cluster. */
final class TablePublishers implements TableService {
    private static final Logger LOG = LoggerFactory.getLogger(TablePublishers.class);

    /** For rounds that are stuck or only wait, and therefore have no slot. */
    private static final int SPARE_THREADS = 4;

    private static final int RETRY_THREADS = 3;
    private static final long CHECK_MS = 1_000;
    private static final int MAX_TOPICS = 100_000;
    private static final int REQUEST_THREADS = 4;
    private static final int MAX_REQUESTS = 256;

    private static final Duration LAST_COMMITS = Duration.ofSeconds(8);
    private static final Duration LAST_RESPONSES = Duration.ofSeconds(2);

    private final TableHost host;
    private final long maintenanceIntervalMs;
    private final HostWarehouse tables;
    private final FollowedTopic.Parts parts;
    private final TableQueries queries;
    private final TableInspector inspector;
    private final RestCatalog rest;
    private final IndexRequests indexRequests;
    private final ExecutorService indexScans = Threads.pool("freshet-table-index", 1, 1);
    private final ExecutorService rounds;
    private final ExecutorService taskThreads;
    private final WriterTasks tasks;
    private final List<Meter> slotMeters;
    private final Optional<Lineage> lineage;
    private final ExecutorService requestExecutor =
            Threads.pool("freshet-table-catalog", REQUEST_THREADS, MAX_REQUESTS);
    private final ExecutorService upkeeps = Threads.pool("freshet-table-upkeep", 1, MAX_TOPICS);

    private final ExecutorService reports = Threads.pool("freshet-table-status", 1, 1);
    private final ExecutorService listings = Threads.pool("freshet-table-list", 1, MAX_REQUESTS);
    private final ProblemReporter reporter;
    private final Cancellable checks;
    private final RoundSchedule schedule;
    private final Map<String, FollowedTopic> followed = new HashMap<>();
    private boolean isClosed;

    TablePublishers(TableHost host, TableCluster cluster, TableEngine.Writing writing, long maintenanceIntervalMs) {
        this.host = host;
        this.maintenanceIntervalMs = maintenanceIntervalMs;
        useOwnLibraries();
        tables = HostWarehouse.open(host);
        Warehouse warehouse = tables.warehouse();
        // No other process reaches a store in memory.
        boolean isApart = writing == TableEngine.Writing.IN_OWN_PROCESS
                && !host.warehouse().startsWith("memory:");
        TableWriter writer = isApart ? new ProcessWriter(host, this::hasTables, false) : new LocalWriter(host, tables);
        TableWriter isolatedWriter = isApart ? new ProcessWriter(host, this::hasTables, true) : writer;
        TableProblems problems = new TableProblems(host.catalog());
        queries = new TableQueries(warehouse, problems);
        reporter = new ProblemReporter(problems, host.clock());
        int healthyThreads = host.writerSlots() + SPARE_THREADS;
        int allThreads = healthyThreads + 2 * RETRY_THREADS;
        rounds = Threads.pool("freshet-table", allThreads, allThreads);
        taskThreads = Threads.growingPool("freshet-table-task", allThreads);
        RoundQueue healthy = new RoundQueue(rounds, host.writerSlots(), healthyThreads, host.clock());
        slotMeters = WriterMeters.ofSlots(host.meters(), host.writerSlots(), healthy);
        tasks = new WriterTasks(
                (topic, task, mustFinish) -> {
                    useOwnLibraries();
                    return writer.write(topic, task, mustFinish);
                },
                healthy,
                taskThreads,
                topic -> cluster.rejection(topic).or(writer::problem),
                host.clock());
        WriterBrokers brokers = new WriterBrokers(cluster, tasks, host.clock(), host.randomness());
        parts = new FollowedTopic.Parts(writer, isolatedWriter, new Semaphore(1), brokers, host.clock());
        RoundQueue failing = new RoundQueue(rounds, 1, RETRY_THREADS, host.clock());
        RoundQueue isolated = new RoundQueue(rounds, 1, RETRY_THREADS, host.clock());
        schedule = new RoundSchedule(
                healthy,
                failing,
                isolated,
                cluster,
                host.scheduler(),
                host.external().isPresent());
        lineage = host.lineage().map(settings -> new Lineage(settings, host, warehouse));
        inspector = new TableInspector(warehouse);
        indexRequests = new IndexRequests(this::onIndex, indexScans, host.clock());
        rest = new RestCatalog(warehouse, tables.clientDefaults());
        checks = host.scheduler().scheduleRepeatedly(CHECK_MS, this::check);
    }

    @Override
    public synchronized void publish(Collection<TopicTable> topics) {
        Set<TopicTable> wanted = new HashSet<>(topics);
        followed.values().removeIf(known -> {
            boolean isOver = !wanted.contains(known.topic());
            if (isOver) {
                known.close();
                LOG.info(
                        "This broker no longer publishes the table for topic {}",
                        known.topic().topic());
            }
            return isOver;
        });
        for (TopicTable topic : wanted) {
            if (!isClosed && !followed.containsKey(topic.topic())) {
                LOG.info("This broker now publishes the table for topic {}", topic.topic());
                FollowedTopic added =
                        new FollowedTopic(topic, parts, new TableMeters(host.meters(), host.clock(), topic.topic()));
                followed.put(topic.topic(), added);
                lineage.ifPresent(events -> events.follow(topic, added.activity()));
                schedule.begin(added);
                maintainLater(added);
            }
        }
    }

    private boolean hasTables() {
        return !followed().isEmpty() || tasks.wasRecentlyUsed();
    }

    @Override
    public String serveCommitter(String request) {
        return TaskMessages.encode(tasks.serve(TaskMessages.decode(request, TaskMessages.Request.class)));
    }

    @Override
    public Map<String, Integer> writerCounts() {
        return followed().stream()
                .collect(Collectors.toMap(known -> known.topic().topic(), FollowedTopic::writerCount));
    }

    private synchronized List<FollowedTopic> followed() {
        return List.copyOf(followed.values());
    }

    /** Runs on the scheduler, because all threads of rounds may be blocked. */
    private void check() {
        schedule.check();
        tasks.check();
        List<FollowedTopic> topics = followed();
        if (topics.isEmpty()) {
            return;
        }
        topics.forEach(FollowedTopic::check);
        try {
            reports.execute(() -> reporter.report(followed()));
        } catch (RejectedExecutionException e) {
            LOG.trace("A report on the status of tables is already queued");
        }
    }

    /** Spread over the time, so that a server's tables do not come all at once. */
    private void maintainLater(FollowedTopic topic) {
        long delayMs = maintenanceIntervalMs / 2 + host.randomness().nextLong(maintenanceIntervalMs);
        if (topic.health().isDamaged()) {
            delayMs = Math.min(delayMs, FollowedTopic.REPAIRABLE_MS);
        }
        maintainWithin(delayMs, topic);
    }

    /** Maintenance runs earlier if the erasure deadline requires it. */
    private void maintainWithin(long delayMs, FollowedTopic topic) {
        long stepMs = Math.min(delayMs, Erasure.checkIntervalMs(host.erasureDeadline()));
        host.scheduler().schedule(stepMs, () -> {
            if (topic.isStopped()) {
                return;
            }
            try {
                upkeeps.execute(() -> {
                    useOwnLibraries();
                    if (stepMs == delayMs || topic.isErasureDue()) {
                        topic.maintain();
                        maintainLater(topic);
                    } else {
                        maintainWithin(delayMs - stepMs, topic);
                    }
                });
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Skipping table maintenance for {} because the broker is shutting down",
                        topic.topic().topic());
            }
        });
    }

    /** Iceberg uses the context class loader, which a thread otherwise inherits from its creator. */
    static void useOwnLibraries() {
        Thread.currentThread().setContextClassLoader(TablePublishers.class.getClassLoader());
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> publishedOffsets(TopicTable topic) {
        return query(() -> queries.publishedOffsets(topic));
    }

    @Override
    public CompletableFuture<List<TableState>> states(List<TopicTable> topics) {
        TableListing listing = new TableListing(topics, host.scheduler());
        CompletableFuture<List<TableState>> read = listing.start();
        query(() -> {
                    listing.read(queries::state);
                    return true;
                })
                .exceptionally(read::completeExceptionally);
        return read.thenApplyAsync(states -> queries.withProblems(topics, states), listings);
    }

    @Override
    public CompletableFuture<TableDetails> details(TopicTable topic) {
        return query(() -> inspector.details(topic));
    }

    @Override
    public CompletableFuture<TableSample> sample(TopicTable topic, boolean ofDeadLetters) {
        return query(() -> inspector.sample(topic, ofDeadLetters));
    }

    @Override
    public CompletableFuture<Optional<String>> rejection(
            TopicTable topic, boolean isKey, String type, String text, Map<String, String> references) {
        List<RegisteredSchema.Reference> used = references.entrySet().stream()
                .map(reference -> new RegisteredSchema.Reference(reference.getKey(), reference.getValue()))
                .toList();
        return query(() -> inspector.rejection(topic, isKey, new RegisteredSchema(type, text, used)));
    }

    @Override
    public synchronized IndexStatus index(TopicTable topic, IndexAction action) {
        return followed.containsKey(topic.topic())
                ? indexRequests.poll(topic, action)
                : IndexStatus.unavailable("the table is moving to another broker; retry");
    }

    private IndexStatus onIndex(TopicTable topic, IndexAction action) {
        useOwnLibraries();
        IndexStatus status = parts.writer().index(topic, action);
        followed().stream()
                .filter(known -> known.topic().topic().equals(topic.topic()))
                .forEach(FollowedTopic::requestRound);
        return status;
    }

    @Override
    public CompletableFuture<Reply> handle(Request request) {
        return query(() -> {
            Reply reply = rest.handle(request);
            followed().stream()
                    .filter(known -> mayHaveChanged(
                            known.topic(), request, reply, tables.warehouse().dialect()))
                    .forEach(FollowedTopic::requestRound);
            return reply;
        });
    }

    /** Whether a request may have changed the topic's table or its dead-letter table. */
    static boolean mayHaveChanged(TopicTable topic, Request request, Reply reply, CatalogDialect dialect) {
        return reply.status() / 100 != 4
                && switch (request.operation()) {
                    case RENAME_TABLE -> true;
                    case UPDATE_TABLE, DROP_TABLE -> {
                        String name = dialect.spell(
                                topic.tableName().substring(topic.tableName().lastIndexOf('.') + 1));
                        yield List.of(name, name + TableName.DEAD_LETTERS).contains(dialect.spell(request.table()));
                    }
                    default -> false;
                };
    }

    private <T> CompletableFuture<T> query(Supplier<T> request) {
        CompletableFuture<T> response = new CompletableFuture<>();
        try {
            requestExecutor.execute(() -> {
                useOwnLibraries();
                try {
                    response.complete(MetadataMemory.OF_HEAP.limit(request));
                } catch (RuntimeException | Error e) {
                    response.completeExceptionally(CatalogErrors.of(e));
                }
            });
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(FreshetException.of(e));
        }
        return response;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            checks.cancel();
            followed.values().forEach(FollowedTopic::stop);
        }
        tasks.stop();
        Threads.stop(rounds, LAST_COMMITS);
        Threads.stop(taskThreads, Duration.ZERO);
        slotMeters.forEach(host.meters()::remove);
        Threads.stop(reports, Duration.ZERO);
        Threads.stop(listings, Duration.ZERO);
        Threads.stop(indexScans, Duration.ZERO);
        Threads.stop(requestExecutor, LAST_RESPONSES);
        Threads.stop(upkeeps, Duration.ZERO); // uncommitted work only leaves orphan files
        synchronized (this) {
            followed.values().forEach(FollowedTopic::close);
            followed.clear();
        }
        parts.writer().close();
        parts.isolatedWriter().close();
        lineage.ifPresent(Lineage::close);
        tables.close();
    }
}
