// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.lineage.RunEvents.Run;
import io.freshet.tables.engine.lineage.RunEvents.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which events one table gets. A run lasts as long as this broker publishes the table with the same settings and without a pause,
 * over any number of rounds. Used by one thread.
 */
final class TableRuns {
    /** After a commit, the table is checked for new columns at most this often. */
    private static final long COLUMNS_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** An idle table repeats its state, for receivers that have missed it. */
    private static final long REPEAT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final TableActivity activity;
    private final TableWatch watch;
    private final RunEvents events;
    private final Consumer<Event> out;
    private final long intervalNanos;
    private final Clock clock;
    private final Randomness randomness;

    private @Nullable Run run;
    private boolean wasPaused;
    private boolean hasCommitted;
    private long readNanos;
    private long sentNanos;
    private long sentMs;
    private long sentRows;

    /** As of the previous event of the run. */
    private Optional<TableView> sent = Optional.empty();

    /** Where the offsets of the next event begin. */
    private Map<Integer, PartitionProgress> reported = Map.of();

    TableRuns(
            TableActivity activity,
            TableWatch watch,
            RunEvents events,
            Consumer<Event> out,
            Duration interval,
            Clock clock,
            Randomness randomness) {
        this.activity = activity;
        this.watch = watch;
        this.events = events;
        this.out = out;
        this.clock = clock;
        this.randomness = randomness;
        intervalNanos = interval.toNanos();
        readNanos = clock.nanoTime() - intervalNanos;
    }

    boolean isEnded() {
        return activity.isEnded();
    }

    /** Sends the events that are due, and returns whether more will follow. Blocks while it reads the table. */
    boolean step() {
        TableActivity.Updates news = activity.take();
        boolean fails = news.isPaused() && (!wasPaused || news.hasAdvanced());
        wasPaused = news.isPaused();
        boolean starts = run == null && (news.hasAdvanced() || fails);
        if (starts) {
            run = new Run(randomness.nextUuid(), 0, SchemaIds.NONE);
        }
        if (run != null) {
            run = new Run(run.id(), run.rows() + news.rows(), run.schemaIds().plus(news.schemaIds()));
        }
        hasCommitted |= news.hasCommitted();
        long nowNanos = clock.nanoTime();
        boolean isDue = run != null && nowNanos - sentNanos >= intervalNanos;
        boolean isReportDue = isDue && (hasCommitted || hasUnsentRows());
        long readAfterNanos = hasCommitted ? Math.min(COLUMNS_NANOS, intervalNanos) : intervalNanos;
        if (!starts && !fails && !news.isEnded() && !isReportDue && nowNanos - readNanos < readAfterNanos) {
            return true;
        }
        readNanos = nowNanos;
        hasCommitted = false;
        send(watch.refresh());
        if (starts) {
            send(Type.START);
        }
        if (fails || news.isEnded()) {
            send(fails ? Type.FAIL : Type.COMPLETE);
            run = null;
        } else if (!starts && isWorthSending(isDue)) {
            send(Type.RUNNING);
        }
        return !news.isEnded();
    }

    /** The catalog shows a snapshot before the publisher reports its rows, so an event can have one without the other. */
    private boolean hasUnsentRows() {
        return (run != null && run.rows() != sentRows)
                || !watch.view().flatMap(TableView::snapshotId).equals(sent.flatMap(TableView::snapshotId));
    }

    private boolean isWorthSending(boolean isDue) {
        Optional<TableView> view = watch.view();
        if (view.isEmpty() || sent.isEmpty()) {
            return view.isPresent();
        }
        return !view.get().hasShapeOf(sent.get())
                || (isDue && (hasUnsentRows() || clock.nanoTime() - sentNanos >= REPEAT_NANOS));
    }

    private void send(List<Repair> repairs) {
        for (Repair repair : repairs) {
            TableView view = watch.view().orElseThrow();
            out.accept(events.ofRepair(Type.START, repair, view));
            out.accept(events.ofRepair(Type.COMPLETE, repair, view));
            reported = Offsets.lowest(reported, repair.progress());
        }
    }

    private void send(Type type) {
        if (run == null) {
            return;
        }
        sent = watch.view();
        sentRows = run.rows();
        sentNanos = clock.nanoTime();
        sentMs = Math.max(sentMs + 1, clock.wallMs()); // receivers order events by time
        Map<Integer, PartitionProgress> now = sent.map(TableView::partitions).orElse(Map.of());
        out.accept(events.ofPublisher(type, sentMs, run, sent, Offsets.between(reported, now)));
        reported = now;
    }
}
