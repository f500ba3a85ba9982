// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.api.ExternalCatalog;
import io.freshet.tables.api.LineageSettings;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.store.MetadataMemory;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends OpenLineage events about the tables of one broker. Publishers only update a {@link TableActivity}. One thread creates the events
 * from the tables' metadata, and each receiver has its own {@link Outbox}. Thread-safe.
 */
public final class Lineage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lineage.class);
    private static final long STEP_MS = 500;
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** For reading the tables a last time, and again for sending the last events. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** Of runs that wait for their last event, which accumulate only while the catalog hangs. */
    private static final int MAX_ENDED = 10_000;

    private final LineageSettings settings;
    private final TableHost host;
    private final Warehouse warehouse;
    private final List<Outbox> outboxes = new ArrayList<>();
    private final List<TableRuns> tables = new ArrayList<>();
    private final ExecutorService thread = Threads.pool("freshet-table-lineage", 1, 1);
    private final Warnings warnings;
    private final Counter failures;
    private final Cancellable steps;

    public Lineage(LineageSettings settings, TableHost host, Warehouse warehouse) {
        this.settings = settings;
        this.host = host;
        this.warehouse = warehouse;
        warnings = new Warnings(LOG, host.clock());
        failures = host.meters().counter("freshet.table.lineage.read.failures");
        settings.http().ifPresent(http -> add("url", new HttpReceiver(http, SEND_TIMEOUT)));
        settings.topic().ifPresent(topic -> add("topic", new TopicReceiver(topic, host.clients(), SEND_TIMEOUT)));
        steps = host.scheduler().scheduleRepeatedly(STEP_MS, this::requestStep);
    }

    private void add(String kind, Receiver receiver) {
        LOG.info("Sending lineage events to {}", receiver);
        outboxes.add(new Outbox(kind, receiver, FIRST_BACKOFF, host.meters(), host.clock()));
    }

    /** Reports on a table until its activity has ended. Does not block. */
    public synchronized void follow(TopicTable topic, TableActivity activity) {
        // The events of the lineage topic's own table would keep that table busy forever.
        if (settings.topic().filter(topic.topic()::equals).isPresent()) {
            return;
        }
        TableName name;
        try {
            name = TableName.parse(topic.tableName());
        } catch (FreshetException reportedByFirstRound) {
            return;
        }
        if (tables.size() > MAX_ENDED
                && tables.stream().filter(TableRuns::isEnded).count() > MAX_ENDED) {
            tables.removeIf(TableRuns::isEnded);
        }
        tables.add(new TableRuns(
                activity,
                new TableWatch(
                        name,
                        wanted -> MetadataMemory.OF_HEAP.limit(() -> warehouse.findOwned(wanted, topic)),
                        error -> failed(name, error)),
                new RunEvents(settings, catalogType(), topic, name),
                event -> outboxes.forEach(outbox -> outbox.add(event)),
                settings.interval(),
                host.clock(),
                host.randomness()));
    }

    private String catalogType() {
        return host.external()
                .map(ExternalCatalog::kind)
                .orElse(ExternalCatalog.Kind.rest)
                .name();
    }

    private void failed(TableName name, RuntimeException error) {
        failures.increment();
        warnings.warn(
                "Failed to read the table " + name + ", so its lineage events may be outdated: " + error.getMessage());
    }

    private void requestStep() {
        try {
            thread.execute(this::step);
        } catch (RejectedExecutionException e) {
            LOG.trace("A step of lineage is already queued");
        }
    }

    private void step() {
        Thread.currentThread().setContextClassLoader(Lineage.class.getClassLoader());
        for (TableRuns table : followed()) {
            if (thread.isShutdown() && Thread.currentThread().isInterrupted()) {
                return;
            }
            if (!table.step()) {
                forget(table);
            }
        }
    }

    private synchronized List<TableRuns> followed() {
        return List.copyOf(tables);
    }

    private synchronized void forget(TableRuns table) {
        tables.remove(table);
    }

    /** Sends the last events of the activities that have ended, but discards them after two seconds. */
    @Override
    public void close() {
        steps.cancel();
        requestStep();
        Threads.stop(thread, CLOSE_TIMEOUT);
        outboxes.forEach(Outbox::beginClose);
        long beganNanos = host.clock().nanoTime();
        outboxes.forEach(
                outbox -> outbox.close(CLOSE_TIMEOUT.minusNanos(host.clock().nanoTime() - beganNanos)));
    }
}
