// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.table.TableDetails;
import io.freshet.common.table.TableEngine;
import io.freshet.common.table.TableHost;
import io.freshet.common.table.TableService;
import io.freshet.common.table.TableState;
import io.freshet.common.table.TopicTable;
import io.freshet.table.catalog.CatalogErrors;
import io.freshet.table.catalog.Warehouse;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All tables of one server: begins their rounds, and answers questions about any table of the cluster. */
final class TablePublishers implements TableService {
    private static final Logger LOG = LoggerFactory.getLogger(TablePublishers.class);

    private static final int ROUND_THREADS = 2;
    private static final int MAX_TOPICS = 100_000;
    private static final int QUESTION_THREADS = 4;
    private static final int MAX_QUESTIONS = 256;

    private static final Duration LAST_COMMITS = Duration.ofSeconds(8);
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

    private final TableHost host;
    private final long maintenanceIntervalMs;
    private final HostWarehouse tables;
    private final FollowedTopic.Parts parts;
    private final TableQueries queries;
    private final TableLook look;
    private final RestCatalog rest;
    private final ExecutorService rounds = Threads.pool("freshet-table", ROUND_THREADS, MAX_TOPICS);
    private final ExecutorService questions = Threads.pool("freshet-table-catalog", QUESTION_THREADS, MAX_QUESTIONS);
    private final ExecutorService upkeeps = Threads.pool("freshet-table-upkeep", 1, MAX_TOPICS);

    private final AtomicInteger waitingRounds = new AtomicInteger();
    private final Map<String, FollowedTopic> followed = new HashMap<>();
    private boolean isClosed;

    TablePublishers(TableHost host, TableEngine.Writing writing, long maintenanceIntervalMs) {
        this.host = host;
        this.maintenanceIntervalMs = maintenanceIntervalMs;
        useOwnLibraries();
        tables = HostWarehouse.open(host);
        Warehouse warehouse = tables.warehouse();
        // No other process reaches a store in memory.
        boolean isApart = writing == TableEngine.Writing.IN_OWN_PROCESS
                && !host.warehouse().startsWith("memory:");
        TableWriter writer = isApart ? new ProcessWriter(host, this::hasTables) : new LocalWriter(host, warehouse);
        Pauses pauses = new Pauses(host.catalog());
        parts = new FollowedTopic.Parts(writer, () -> waitingRounds.get() > 0, pauses, host.clock());
        queries = new TableQueries(warehouse, pauses);
        look = new TableLook(warehouse);
        rest = new RestCatalog(warehouse, tables.clientDefaults());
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
                begin(added);
                maintainLater(added);
            }
        }
    }

    private synchronized boolean hasTables() {
        return !followed.isEmpty();
    }

    private void begin(FollowedTopic topic) {
        waitingRounds.incrementAndGet();
        try {
            rounds.execute(() -> {
                waitingRounds.decrementAndGet();
                useOwnLibraries();
                if (!topic.isStopped()) {
                    long nextMs = topic.round();
                    host.scheduler().schedule(nextMs, () -> {
                        if (!topic.isStopped()) {
                            begin(topic);
                        }
                    });
                }
            });
        } catch (RejectedExecutionException e) {
            waitingRounds.decrementAndGet();
            LOG.debug(
                    "Skipping the publishing round for {} because the broker is shutting down",
                    topic.topic().topic());
        }
    }

    /** Spread over the time, so that a server's tables do not come all at once. */
    private void maintainLater(FollowedTopic topic) {
        long delayMs = maintenanceIntervalMs / 2 + host.randomness().nextLong(maintenanceIntervalMs);
        host.scheduler().schedule(delayMs, () -> {
            if (topic.isStopped()) {
                return;
            }
            try {
                upkeeps.execute(() -> {
                    useOwnLibraries();
                    topic.maintain();
                    maintainLater(topic);
                });
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Skipping table maintenance for {} because the broker is shutting down",
                        topic.topic().topic());
            }
        });
    }

    /** Iceberg looks for classes by the thread's loader, which else is that of whoever made the thread. */
    private static void useOwnLibraries() {
        Thread.currentThread().setContextClassLoader(TablePublishers.class.getClassLoader());
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> publishedOffsets(TopicTable topic) {
        return ask(() -> queries.publishedOffsets(topic));
    }

    @Override
    public CompletableFuture<List<TableState>> states(List<TopicTable> topics) {
        return ask(() -> topics.stream().map(queries::state).toList());
    }

    @Override
    public CompletableFuture<TableDetails> details(TopicTable topic) {
        return ask(() -> look.details(topic));
    }

    @Override
    public CompletableFuture<Reply> answer(Request request) {
        return ask(() -> rest.answer(request));
    }

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            questions.execute(() -> {
                useOwnLibraries();
                try {
                    answer.complete(question.get());
                } catch (RuntimeException | Error e) {
                    answer.completeExceptionally(CatalogErrors.of(e));
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(FreshetException.of(e));
        }
        return answer;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            followed.values().forEach(FollowedTopic::stop);
        }
        Threads.stop(rounds, LAST_COMMITS);
        Threads.stop(questions, LAST_ANSWERS);
        Threads.stop(upkeeps, Duration.ZERO); // what it has not committed are files that nobody knows
        synchronized (this) {
            followed.values().forEach(FollowedTopic::close);
            followed.clear();
        }
        parts.writer().close();
        tables.close();
    }
}
