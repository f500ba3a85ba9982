// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.storage.compact.CompactionPlanner.Counts;
import io.freshet.storage.compact.CompactionPlanner.Job;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the small segments of the streams that this broker leads. Each round updates the planner's counters. Jobs run independently
 * of the rounds, for as long as the planner has work. All fields but the volatile ones belong to the executor's thread.
 */
public final class CompactionService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionService.class);
    private static final long QUARANTINE_NANOS = 3_600_000_000_000L;
    private static final Set<ErrorKind> DAMAGE = Set.of(ErrorKind.MISSING, ErrorKind.CORRUPT, ErrorKind.INVALID);
    private static final int ROUNDS_PER_RECLAIM = 60;
    private static final int INDEX_TAIL_HINT_BYTES = 32 << 10;

    /** With a backlog, the memory is divided among parallel jobs of this size. A single job needs fewer, larger requests. */
    private static final long MIN_JOB_BYTES = 52L << 20;

    /** The automatic throughput limit: a multiple of the write throughput that exceeds the rewrites of a byte, and a minimum. */
    private static final int PACE_FACTOR = 5;

    private static final long MIN_BYTES_PER_SECOND = 64L << 20;

    private final CompactionConfig config;
    private final CompactionParts parts;
    private final Supplier<? extends Collection<LedStream>> led;
    private final CompactionMeters meters;
    private final WriteBudget budget;
    private final CompactionPlanner planner;
    private final ObjectRewriter rewriter;
    private final SparseObjects sparse;
    private final long jobsMemoryBytes;
    private final Map<Long, Long> quarantinedAtNanos = new HashMap<>();
    private long usedMemoryBytes;
    private long rounds;
    private long roundNanos;

    /** After a failure, jobs wait for the next round. */
    private boolean isHalted;

    private volatile Counts counts = new Counts(0, 0);
    private volatile boolean closed;
    private volatile Cancellable timer;
    private volatile CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    /**
     * Starts at once: the first round begins after about one period.
     *
     * @param led the streams to compact; called on the executor
     */
    public CompactionService(
            CompactionConfig config, CompactionParts parts, Supplier<? extends Collection<LedStream>> led) {
        this.config = config;
        this.parts = parts;
        this.led = led;
        this.meters = new CompactionMeters(parts.meters());
        this.budget = new WriteBudget(config.maxWriteAmplification());
        this.planner = new CompactionPlanner(config.shape(), parts.metadata(), budget, quarantinedAtNanos::containsKey);
        long indexBytes = config.memoryBytes() / 16 * 3;
        this.jobsMemoryBytes = config.memoryBytes() - indexBytes;
        this.rewriter = new ObjectRewriter(config, parts, parts.indexes(indexBytes, INDEX_TAIL_HINT_BYTES));
        this.sparse = new SparseObjects(
                parts.objectStore(), parts.executor(), config.shape().ownObjectBytes() / 16);
        this.roundNanos = parts.clock().nanoTime();
        meters.gauge("write.amplification", budget, WriteBudget::writeAmplification);
        meters.gauge("small.segments", this, service -> service.counts.smallSegments());
        meters.gauge("backlog.segments", this, service -> service.counts.backlogSegments());
        this.timer = scheduleRound();
    }

    private Cancellable scheduleRound() {
        long delayMs = config.periodMs() / 2 + parts.randomness().nextLong(config.periodMs());
        return parts.scheduler().schedule(delayMs, () -> {
            try {
                parts.executor().execute(this::round);
            } catch (RejectedExecutionException e) {
                LOG.debug("Skipping an object compaction round because the executor rejected it", e);
                scheduleNextRound();
            }
        });
    }

    private void scheduleNextRound() {
        if (!closed) {
            timer = scheduleRound();
        }
    }

    private void round() {
        if (closed) {
            return;
        }
        meters.rounds.increment();
        isHalted = false;
        try {
            refresh();
            // With a backlog, the planner sees only a part of each stream's small segments.
            if (++rounds % ROUNDS_PER_RECLAIM == 0 && counts.backlogSegments() == 0 && !isPaused()) {
                reclaim();
            }
        } catch (RuntimeException e) {
            halt(FreshetException.of(e));
        }
        startJobs();
        scheduleNextRound();
    }

    private void refresh() {
        long nowNanos = parts.clock().nanoTime();
        quarantinedAtNanos.values().removeIf(since -> nowNanos - since > QUARANTINE_NANOS);
        long producedBytes = budget.producedBytes();
        planner.refresh(led.get());
        counts = planner.counts();
        if (config.bytesPerSecond() == CompactionConfig.AUTOMATIC) {
            double bytesPerSecond = (budget.producedBytes() - producedBytes) * 1e9 / Math.max(1, nowNanos - roundNanos);
            rewriter.pace().limit(Math.max(MIN_BYTES_PER_SECOND, (long) (PACE_FACTOR * bytesPerSecond)));
        }
        roundNanos = nowNanos;
    }

    private void reclaim() {
        sparse.among(planner.usedBytesByObject())
                .whenCompleteAsync(
                        (objectIds, error) -> {
                            if (error == null) {
                                planner.reclaim(objectIds);
                                startJobs();
                            } else {
                                halt(FreshetException.of(error));
                            }
                        },
                        parts.executor());
    }

    private boolean isPaused() {
        return closed || isHalted || parts.isPaused().getAsBoolean();
    }

    private void startJobs() {
        long jobs = counts.backlogSegments() > 0 ? Math.max(1, jobsMemoryBytes / MIN_JOB_BYTES) : 1;
        long memoryBytes = jobsMemoryBytes / jobs;
        try {
            while (!isPaused() && usedMemoryBytes + memoryBytes <= jobsMemoryBytes) {
                Optional<Job> job = planner.next();
                if (job.isEmpty()) {
                    break;
                }
                start(job.get(), memoryBytes);
            }
        } catch (RuntimeException e) {
            halt(FreshetException.of(e));
        }
        if (usedMemoryBytes == 0) {
            idle.complete(null);
        }
    }

    private void start(Job job, long memoryBytes) {
        if (!budget.trySpend(job.rewrite().sizeBytes())) {
            planner.abandoned(job);
            isHalted = true;
            return;
        }
        if (idle.isDone()) {
            idle = new CompletableFuture<>();
        }
        usedMemoryBytes += memoryBytes;
        ObjectRewriter.Attempt attempt = rewriter.start(job.rewrite(), BatchTransform.UNCHANGED, memoryBytes);
        attempt.outcome()
                .whenCompleteAsync(
                        (outcome, error) -> {
                            usedMemoryBytes -= memoryBytes;
                            if (error == null) {
                                committed(job, outcome);
                            } else {
                                failed(job, attempt.inputs().failedObjectId(), FreshetException.of(error));
                            }
                            counts = planner.counts();
                            startJobs();
                        },
                        parts.executor());
    }

    private void committed(Job job, ObjectRewriter.Outcome outcome) {
        Rewrite rewrite = job.rewrite();
        planner.committed(job, outcome.rejectedStreams());
        if (rewrite.groups().get(0).sizeBytes() < config.shape().ownObjectBytes()) {
            sparse.written(outcome.objectId(), rewrite.sizeBytes());
        }
        meters.objectsWritten.increment();
        meters.bytesWritten.increment(outcome.sizeBytes());
        meters.bytesRewritten.increment(rewrite.sizeBytes());
        meters.rejectedStreams.increment(outcome.rejectedStreams().size());
        LOG.debug(
                "Compacted {} streams into object {} ({} bytes); {} of them were modified concurrently",
                rewrite.groups().size(),
                outcome.objectId(),
                outcome.sizeBytes(),
                outcome.rejectedStreams().size());
    }

    /** A failure that concerns only one object must not delay the others. */
    private void failed(Job job, long failedObjectId, FreshetException cause) {
        planner.abandoned(job);
        budget.refund(job.rewrite().sizeBytes());
        if (failedObjectId < 0 || !DAMAGE.contains(cause.kind())) {
            halt(cause);
            return;
        }
        quarantinedAtNanos.put(failedObjectId, parts.clock().nanoTime());
        if (cause.kind() == ErrorKind.MISSING) {
            LOG.info("Object {} was deleted before it could be compacted ({})", failedObjectId, cause.getMessage());
        } else {
            meters.corruptInputs.increment();
            LOG.error("Failed to compact object {}; skipping it. Check it with fsck --deep", failedObjectId, cause);
        }
    }

    private void halt(FreshetException cause) {
        isHalted = true;
        if (!closed) {
            meters.failures.increment();
            LOG.warn("Object compaction failed ({}: {}); retrying in the next round", cause.kind(), cause.getMessage());
        }
    }

    /** Completes when no job is in flight. */
    public CompletableFuture<Void> idle() {
        return idle.copy();
    }

    /** Starts no more jobs; those in flight end at their next step. What they have not committed is deleted as an orphan. */
    @Override
    public void close() {
        closed = true;
        rewriter.close();
        timer.cancel();
    }
}
