// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TableProblem;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Stage;
import io.freshet.tables.engine.catalog.CatalogErrors;
import io.freshet.tables.engine.index.IndexProgress;
import io.freshet.tables.engine.lineage.TableActivity;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.writers.RoundQueue;
import io.freshet.tables.engine.writers.WriterBrokers;
import io.freshet.tables.engine.writers.WriterCount;
import io.freshet.tables.engine.writers.WriterTeam;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.exceptions.NotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topic that this broker publishes. Each round publishes the records that the topic had when the round began, and one round runs at a
 * time. The table itself stores the progress.
 */
final class FollowedTopic implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedTopic.class);
    private static final long MIN_PAUSE_MS = 100;
    private static final long RETRY_MS = 5_000;
    private static final long MAX_RETRY_MS = 30_000;

    /** A paused table is retried in case it was repaired. A changed setting takes effect immediately. */
    private static final long PAUSED_MS = TimeUnit.MINUTES.toMillis(10);

    /** Permissions are granted, and damaged files are repaired, without a change of settings. */
    static final long REPAIRABLE_MS = TimeUnit.MINUTES.toMillis(1);

    /** An idle table still runs a round this often on average, because it can be dropped, rolled back or repaired. */
    private static final long IDLE_SECONDS = 600;

    private final TopicTable topic;
    private final Duration lag;
    private final Parts parts;
    private final TableMeters meters;
    private final TableHealth health;
    private final WriterTeam team;
    private final TableActivity activity = new TableActivity();
    private volatile boolean isStopped;
    private volatile boolean isIsolated;
    private volatile boolean holdsIsolation;
    private volatile boolean isRoundRequested;

    /** Last stable offsets up to which the table is known to be complete; empty unless the latest round has caught up. */
    private volatile Map<Integer, Long> publishedOffsets = Map.of();

    private volatile long caughtUpNanos;

    /**
     * What all topics share.
     *
     * @param isolatedWriter for tables that were being written when {@code writer} ran out of memory
     * @param isolation has one permit, for the use of {@code isolatedWriter}
     */
    record Parts(
            TableWriter writer, TableWriter isolatedWriter, Semaphore isolation, WriterBrokers brokers, Clock clock) {}

    FollowedTopic(TopicTable topic, Parts parts, TableMeters meters) {
        this.topic = topic;
        this.parts = parts;
        this.meters = meters;
        lag = lagOf(topic);
        health = new TableHealth(topic.topic(), lag, parts.clock);
        team = new WriterTeam(topic, lag, limits(topic), parts.brokers, meters.writers());
    }

    private static WriterCount.Limits limits(TopicTable topic) {
        try {
            return TopicSettings.writers(topic);
        } catch (FreshetException reportedByFirstRound) {
            return new WriterCount.Limits(1, 1);
        }
    }

    private static Duration lagOf(TopicTable topic) {
        try {
            return TopicSettings.of(topic).rows().lag();
        } catch (FreshetException reportedByFirstRound) {
            return Duration.ZERO;
        }
    }

    TopicTable topic() {
        return topic;
    }

    Duration lag() {
        return lag;
    }

    TableHealth health() {
        return health;
    }

    /** The number of writers of the latest commit. */
    int writerCount() {
        return team.size();
    }

    TableActivity activity() {
        return activity;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Whether its next round should run alone in the isolated writer. */
    boolean isIsolated() {
        return isIsolated;
    }

    /** Whether the next round can be skipped, because the table has all records up to the topic's current last stable offsets. */
    boolean skipIfIdle(Map<Integer, Long> stableOffsets) {
        long nowNanos = parts.clock.nanoTime();
        // Tables that started together must not all become due together.
        long idleSeconds = IDLE_SECONDS / 2 + Math.floorMod(topic.topicId().hashCode(), IDLE_SECONDS);
        boolean isIdle = !stableOffsets.isEmpty()
                && stableOffsets.equals(publishedOffsets)
                && nowNanos - caughtUpNanos < TimeUnit.SECONDS.toNanos(idleSeconds);
        if (isIdle) {
            meters.whole(nowNanos);
        }
        return isIdle;
    }

    /** Reports that the table or its index may have changed, so that it needs a round even without new records. */
    void requestRound() {
        isRoundRequested = true;
    }

    boolean isRoundRequested() {
        return isRoundRequested;
    }

    /** The delay after a skipped round. */
    long idlePauseMs() {
        return Math.max(MIN_PAUSE_MS, lag.toMillis() / 2);
    }

    /**
     * Publishes the new records; returns the delay of the next round in ms.
     *
     * @param doOthersWait whether other tables wait for this thread
     * @param stableOffsets the last stable offsets of the topic before the round; empty if they are unknown
     */
    long round(RoundQueue.Slot slot, BooleanSupplier doOthersWait, Map<Integer, Long> stableOffsets) {
        Map<Integer, Long> covered = stableOffsets.isEmpty() ? publishedOffsets : stableOffsets;
        publishedOffsets = Map.of();
        isRoundRequested = false;
        long beganNs = parts.clock.nanoTime();
        // A table that occupies the isolated writer for long is probably the cause, so the others need not wait for it.
        holdsIsolation = isIsolated && parts.isolation.tryAcquire();
        try (WriterTeam.Session writers = team.open(slot)) {
            health.entered(Stage.OPENING);
            String rejection = topic.settings().get(TopicTable.REJECTION);
            if (rejection != null) {
                throw new FreshetException(ErrorKind.INVALID, rejection);
            }
            PublishSettings settings = TopicSettings.of(topic);
            TimeSlice slice = new TimeSlice(parts.clock, doOthersWait);
            // A table that may have caused an OutOfMemoryError must not spread it to other writers.
            writer().publish(
                            topic,
                            isIsolated ? Writers.NONE : writers,
                            () -> isStopped || slice.mustEnd(),
                            new Events(writers));
            if (isStopped || slice.wasCutShort()) {
                return 0;
            }
            publishedOffsets = covered;
            caughtUpNanos = beganNs;
            meters.whole(beganNs);
            health.completed();
            activity.caughtUp();
            isIsolated = false;
            long roundMs = TimeUnit.NANOSECONDS.toMillis(parts.clock.nanoTime() - beganNs);
            long lagMs = settings.rows().lag().toMillis();
            // A record that arrives just after a round begins waits for the end of the next one. The pause is that of
            // a single writer, because a longer one would build up a backlog that only several writers can handle.
            return Math.max(MIN_PAUSE_MS, Math.max(lagMs / 2, lagMs - 2 * roundMs * writers.maxSize()) - roundMs);
        } catch (RuntimeException | Error e) { // a missing library must be reported too
            return isStopped ? 0 : failed(CatalogErrors.of(e));
        } finally {
            if (holdsIsolation) {
                holdsIsolation = false;
                parts.isolation.release();
            }
            updateMeters();
        }
    }

    private TableWriter writer() {
        return holdsIsolation ? parts.isolatedWriter : parts.writer;
    }

    /** Resuming changes a setting, which replaces this object. */
    boolean isPausedByOperator() {
        return !TopicSettings.pause(topic).isEmpty();
    }

    /** Detects a round that is overdue. Does not block. */
    void check() {
        health.check(writer().problem());
        team.check();
        updateMeters();
    }

    private synchronized void updateMeters() {
        Optional<TableProblem> problem = health.problem();
        boolean isPaused =
                isPausedByOperator() || problem.filter(TableProblem::isPaused).isPresent();
        meters.status(
                isPaused,
                !isPaused && problem.filter(known -> !known.waitsForIndex()).isPresent());
    }

    /** Compacts files, expires snapshots and deletes orphan files. Rounds continue in the meantime. */
    void maintain() {
        if (isPausedByOperator()) {
            return;
        }
        try {
            parts.writer.maintain(topic);
            health.damaged(null);
        } catch (RuntimeException | Error e) {
            health.damaged(
                    e instanceof FreshetException known && known.kind() == ErrorKind.CORRUPT ? e.getMessage() : null);
            if (e instanceof FreshetException known && known.kind() == ErrorKind.INVALID) {
                LOG.warn("Skipped maintenance of the table for topic {}: {}", topic.topic(), e.getMessage());
                return;
            }
            LOG.info(
                    "Maintenance of the table for topic {} failed and will be retried: {}",
                    topic.topic(),
                    e.toString());
        }
    }

    /** False if that is unknown; the next regular maintenance reports the cause. */
    boolean isErasureDue() {
        try {
            return !isPausedByOperator() && parts.writer.isErasureDue(topic);
        } catch (RuntimeException | Error e) {
            LOG.debug("Cannot check the table for topic {} for deleted rows", topic.topic(), e);
            return false;
        }
    }

    private long failed(FreshetException error) {
        meters.failed();
        isIsolated |= error.getCause() instanceof OutOfMemoryError;
        String reason = TopicSettings.inSettings(String.valueOf(error.getMessage()));
        boolean lacksFile = error.kind() == ErrorKind.INTERNAL && error.getCause() instanceof NotFoundException;
        if (lacksFile) {
            reason += "; run bin/freshet storage repair";
        }
        boolean isTransient = lacksFile
                || error.kind().isRetriable()
                || error.kind() == ErrorKind.INDETERMINATE
                || error.kind() == ErrorKind.MISSING
                || error.kind() == ErrorKind.FENCED;
        if (isTransient) {
            return Math.min(MAX_RETRY_MS, RETRY_MS * Math.max(1, health.failed(reason) - 1));
        }
        activity.paused();
        health.paused(reason, error.kind() == ErrorKind.INTERNAL ? error : null);
        return error.kind() == ErrorKind.INVALID ? PAUSED_MS : REPAIRABLE_MS;
    }

    /** A running round commits what it has read, and ends. */
    void stop() {
        isStopped = true;
    }

    @Override
    public void close() {
        stop();
        meters.close();
        activity.ended();
    }

    private final class Events implements CommitListener {
        private final WriterTeam.Session writers;

        Events(WriterTeam.Session writers) {
            this.writers = writers;
        }

        @Override
        public void entered(Stage stage) {
            writers.finishing(stage == Stage.FINISHING);
            health.entered(stage);
        }

        @Override
        public void committed(CommitReport commit) {
            meters.committed(commit);
            health.committed();
            activity.committed(commit);
        }

        @Override
        public void added(int files, OptionalLong oldestTimestampMs) {
            meters.added(files, oldestTimestampMs);
        }

        @Override
        public void indexing(IndexProgress progress) {
            meters.indexing(progress);
            health.indexing(progress);
        }

        @Override
        public void deadLetters(long count) {
            meters.deadLetters(count);
        }

        @Override
        public void erasureBlocked(boolean isBlocked) {
            meters.erasureBlocked(isBlocked);
        }

        @Override
        public void conflicted() {
            meters.conflicted();
        }

        @Override
        public boolean handlesFailures() {
            return true;
        }
    }
}
