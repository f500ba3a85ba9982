// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TableProblem;
import io.freshet.tables.engine.Stage;
import io.freshet.tables.engine.index.IndexProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether one table advances, from the events of its rounds and the time between them, so that it also detects causes that
 * produce no error. A problem ends only with a commit, or with a round that finds nothing to publish. Thread-safe.
 */
final class TableHealth {
    private static final Logger LOG = LoggerFactory.getLogger(TableHealth.class);

    /** A single failure is normal, for example when a partition moves. */
    private static final int FAILURES_TO_STALL = 2;

    private static final long OVERDUE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final String topic;
    private final long lagNanos;
    private final Clock clock;

    /** Since when a commit has been expected; null between rounds. Its {@code nanos} exclude the waits for a thread. */
    private @Nullable Moment due;

    /** Null while the round waits for a thread. */
    private @Nullable Stage stage;

    private long stageNanos;
    private LongSupplier queueStandstillNanos = () -> 0;
    private boolean isInRound;
    private int failures;
    private @Nullable TableProblem problem;
    private @Nullable TableProblem damage;
    private @Nullable Long warnedNanos;
    private boolean hasAdvanced;

    private record Moment(long nanos, long wallMs) {}

    TableHealth(String topic, Duration lag, Clock clock) {
        this.topic = topic;
        this.lagNanos = Math.min(lag.toMillis(), Duration.ofDays(365).toMillis()) * 1_000_000;
        this.clock = clock;
    }

    /** @param queueStandstillNanos the time since the round's queue last started a round. A long wait in a moving queue is no stall */
    synchronized void queued(LongSupplier queueStandstillNanos) {
        this.queueStandstillNanos = queueStandstillNanos;
        due();
        isInRound = true;
        stage = null;
        stageNanos = clock.nanoTime();
    }

    private Moment due() {
        if (due == null) {
            due = new Moment(clock.nanoTime(), clock.wallMs());
        }
        return due;
    }

    synchronized void entered(Stage next) {
        if (isInRound && stage == null) {
            due = new Moment(due().nanos + clock.nanoTime() - stageNanos, due().wallMs);
        }
        stage = next;
        stageNanos = clock.nanoTime();
    }

    /** The time of a long update of the key index does not make a commit overdue, as long as the update makes progress. */
    synchronized void indexing(IndexProgress progress) {
        boolean wasIndexing = problem != null && problem.waitsForIndex();
        if (progress.remainingRows() == 0 && !wasIndexing) {
            return;
        }
        stageNanos = clock.nanoTime();
        due = new Moment(stageNanos, due().wallMs);
        hasAdvanced = true;
        problem = progress.remainingRows() == 0 ? null : TableProblem.indexing(progress.activity(), due.wallMs);
    }

    synchronized void committed() {
        if (problem != null) {
            LOG.info("Resumed the table for topic {}", topic);
        }
        problem = null;
        warnedNanos = null;
        failures = 0;
        hasAdvanced = true;
        stageNanos = clock.nanoTime();
        due = null;
        due();
    }

    /** The table has all records that the topic had when the round began. */
    synchronized void completed() {
        committed();
        isInRound = false;
        due = null;
    }

    /** Returns the number of consecutive failures. */
    synchronized int failed(String cause) {
        isInRound = false;
        failures++;
        if (failures >= FAILURES_TO_STALL) {
            set(TableProblem.stalled(cause, due().wallMs), null);
        } else {
            LOG.info("Publishing of topic {} failed and will be retried: {}", topic, cause);
        }
        return failures;
    }

    /** @param bug is logged with its stack trace */
    synchronized void paused(String cause, @Nullable Throwable bug) {
        isInRound = false;
        set(TableProblem.paused(cause, due().wallMs), bug);
    }

    /**
     * Stalls the table if its round is overdue.
     *
     * @param writerProblem why the writer does not work; empty if it does
     */
    synchronized void check(Optional<String> writerProblem) {
        if (!isInRound || (problem != null && problem.isPaused())) {
            return;
        }
        long nowNanos = clock.nanoTime();
        long spentNanos = stage == null
                ? Math.min(nowNanos - stageNanos, queueStandstillNanos.getAsLong())
                : nowNanos - due().nanos;
        boolean isLate = spentNanos >= lagNanos + OVERDUE_NANOS;
        boolean isStuck =
                stage != null && nowNanos - stageNanos >= OVERDUE_NANOS + (stage == Stage.READING ? lagNanos : 0);
        if (writerProblem.isPresent()) {
            set(TableProblem.stalled(writerProblem.get(), due().wallMs), null);
        } else if (isStuck || (isLate && failures < FAILURES_TO_STALL)) { // an error is the better reason
            String activity = stage == null ? "waiting for the rounds of other tables to end" : stage.activity();
            set(TableProblem.stalled("A commit is overdue. The publisher is still " + activity, due().wallMs), null);
        }
    }

    private void set(TableProblem next, @Nullable Throwable bug) {
        boolean isNew = problem == null || !problem.status().equals(next.status());
        problem = next;
        if (isNew || warnedNanos == null || (!next.isPaused() && clock.nanoTime() - warnedNanos >= WARNING_NANOS)) {
            warnedNanos = clock.nanoTime();
            LOG.warn("The table for topic {} is {}: {}", topic, next.status(), next.reason(), bug);
        }
    }

    /** The result of a maintenance, which commits do not change. The cause is null if no file is damaged. */
    synchronized void damaged(@Nullable String cause) {
        if (cause == null) {
            damage = null;
        } else if (damage == null) {
            LOG.warn("The table for topic {} is damaged. {}", topic, cause);
            damage = TableProblem.stalled(cause, clock.wallMs());
        }
    }

    synchronized boolean isDamaged() {
        return damage != null;
    }

    synchronized boolean isFailing() {
        return failures >= FAILURES_TO_STALL;
    }

    synchronized Optional<TableProblem> problem() {
        return Optional.ofNullable(problem == null ? damage : problem);
    }

    /** False until this broker has seen the table advance or fail. Until then, the previous publisher's report stands. */
    synchronized boolean isKnown() {
        return hasAdvanced || problem != null;
    }
}
