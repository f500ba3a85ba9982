// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.tables.engine.split.Writers;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;

/** The metrics of one table's writers, on the broker that commits the table. Thread-safe. */
public final class WriterMeters implements AutoCloseable {
    private final MeterRegistry registry;
    private final Counter committedTasks;
    private final Counter droppedTasks;
    private final Counter failedTasks;
    private final Timer writing;
    private final Timer committing;
    private final List<Meter> all;
    private volatile int writers = 1;
    private volatile double demand;

    public WriterMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        committedTasks = taskCounter(tags.and("result", "committed"));
        droppedTasks = taskCounter(tags.and("result", "dropped"));
        failedTasks = taskCounter(tags.and("result", "failed"));
        writing = Timer.builder("freshet.table.writing")
                .description("Per commit, the time until all writers had completed their data files")
                .tags(tags)
                .register(registry);
        committing = Timer.builder("freshet.table.committing")
                .description("Per commit, the committer's time from complete data files to the new snapshot")
                .tags(tags)
                .register(registry);
        Gauge count = Gauge.builder("freshet.table.writers", this, meters -> meters.writers)
                .description("Writers that contributed to the latest commit")
                .tags(tags)
                .register(registry);
        Gauge needed = Gauge.builder("freshet.table.writer.demand", this, meters -> meters.demand)
                .description("Writer slots that the table needs to keep table.lag.ms, as a fraction")
                .tags(tags)
                .register(registry);
        all = List.of(committedTasks, droppedTasks, failedTasks, writing, committing, count, needed);
    }

    /** Registers the metrics of a broker's slots. */
    public static List<Meter> ofSlots(MeterRegistry registry, int slots, RoundQueue queue) {
        return List.of(
                Gauge.builder("freshet.table.slots", () -> slots)
                        .description("Writer slots of this broker (table.writer.slots)")
                        .register(registry),
                Gauge.builder("freshet.table.slots.used", queue, RoundQueue::usedCount)
                        .description("Writer slots in use, for tables of this broker and of others")
                        .register(registry),
                Gauge.builder("freshet.table.slots.waiting", queue, RoundQueue::waitingCount)
                        .description("Tables that wait for a writer slot")
                        .register(registry));
    }

    private Counter taskCounter(Tags tags) {
        return Counter.builder("freshet.table.tasks")
                .description("Tasks of commits with several writers; the records of a dropped or failed task are"
                        + " written again")
                .tags(tags)
                .register(registry);
    }

    void writers(int count) {
        writers = count;
    }

    void demand(double slots) {
        demand = slots;
    }

    void tasks(long committed, long dropped, long failed) {
        committedTasks.increment((double) committed);
        droppedTasks.increment((double) dropped);
        failedTasks.increment((double) failed);
    }

    void committed(Writers.Work work) {
        writing.record(work.writing());
        committing.record(work.committing());
    }

    @Override
    public void close() {
        all.forEach(registry::remove);
    }
}
