// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.broker.partition.CleanablePartition;
import io.freshet.broker.partition.SegmentCursor;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.compact.CompactionConfig;
import io.freshet.storage.compact.CompactionParts;
import io.freshet.storage.compact.StreamRewriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans the compacted partitions that this broker leads, the dirtiest first. A round looks at the counters of all of them, and starts a
 * pass if a thread is free. One more pass may run for internal topics, so that they never wait for a large partition. Rounds follow each
 * successful pass, and each pause. State is guarded by this object's lock, which the scheduler's thread never takes.
 */
public final class LogCleaner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final long MIN_BUFFER_BYTES = 16L << 20;
    private static final long QUARANTINE_NANOS = 3_600_000_000_000L;

    private static final Set<ErrorKind> TRANSIENT =
            Set.of(ErrorKind.MISSING, ErrorKind.FENCED, ErrorKind.INDETERMINATE, ErrorKind.DENIED);

    private final Supplier<CleaningConfig> configs;
    private final CompactionParts parts;
    private final Supplier<? extends Collection<? extends CleanablePartition>> openPartitions;
    private final Function<String, LogConfig> topicConfigs;
    private final RetentionGuard guard;
    private final Supplier<CompletableFuture<Void>> upload;
    private final OverdueTails tails = new OverdueTails();
    private final CleaningMeters meters;

    private final Deque<Worker> idle = new ArrayDeque<>();
    private final Map<Ownership, CleaningPolicy> counters = new HashMap<>();
    private final Set<Ownership> surveyed = ConcurrentHashMap.newKeySet();
    private final Map<Ownership, Quarantine> quarantined = new HashMap<>();
    private final Map<TopicIdPartition, Worker> cleaning = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile @Nullable Cancellable timer;

    /** Runs one pass at a time. It is reused, because its rewriter holds reserved object IDs and the state of the throughput limit. */
    private record Worker(CleaningConfig config, boolean isInternalOnly, StreamRewriter rewriter) {}

    private record Ownership(TopicIdPartition partition, int leaderEpoch) {}

    /** A repair changes the rewrite count, which ends the quarantine early. */
    private record Quarantine(long sinceNanos, long rewriteCount) {}

    private record Candidate(CleanablePartition partition, LogConfig topic, CleanableRange range) {
        boolean isDue() {
            return range.isDue(topic.minCleanableRatio);
        }
    }

    /**
     * @param configs the settings, asked before each round
     * @param openPartitions the partitions that this broker leads now
     * @param topicConfigs a topic's settings by its name
     * @param guard the records that it needs are not cleaned
     * @param upload brings all records that are in no object yet into objects
     */
    public LogCleaner(
            Supplier<CleaningConfig> configs,
            CompactionParts parts,
            Supplier<? extends Collection<? extends CleanablePartition>> openPartitions,
            Function<String, LogConfig> topicConfigs,
            RetentionGuard guard,
            Supplier<CompletableFuture<Void>> upload) {
        this.configs = configs;
        this.parts = parts;
        this.openPartitions = openPartitions;
        this.topicConfigs = topicConfigs;
        this.guard = guard;
        this.upload = upload;
        this.meters = new CleaningMeters(parts.meters());
    }

    /** Begins rounds, the first one pause from now. */
    public void start() {
        if (!closed) {
            timer = parts.scheduler().schedule(configs.get().backoffMs(), () -> {
                start();
                begin();
            });
        }
    }

    /** Whether a pass over this partition is in progress. */
    public boolean isCleaning(CleanablePartition partition) {
        return cleaning.containsKey(partition.id());
    }

    private void begin() {
        try {
            CompletableFuture.completedFuture(null)
                    .thenComposeAsync(nothing -> round(), parts.executor())
                    .whenComplete((isCleaned, error) -> {
                        if (error != null && !closed) {
                            meters.failures.increment();
                            LOG.warn("Log compaction round failed; retrying in the next round", error);
                        } else if (error == null && isCleaned) {
                            parts.scheduler().schedule(0, this::begin);
                        }
                    });
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipping a log compaction round because the executor rejected it", e);
        }
    }

    /** Looks at all partitions and cleans the one that needs it most; whether there was one. */
    synchronized CompletableFuture<Boolean> round() {
        CleaningConfig config = configs.get();
        if (closed || parts.isPaused().getAsBoolean()) {
            return CompletableFuture.completedFuture(false);
        }
        long freeThreads = config.threads()
                - cleaning.values().stream()
                        .filter(worker -> !worker.isInternalOnly)
                        .count();
        boolean isInternalFree = cleaning.values().stream().noneMatch(Worker::isInternalOnly);
        Optional<Candidate> dirtiest =
                findCandidate(config, topic -> freeThreads > 0 || (isInternalFree && Topic.isInternal(topic)));
        if (dirtiest.isEmpty()) {
            return uploadOverdue(config);
        }
        Candidate candidate = dirtiest.get();
        CleanablePartition partition = candidate.partition();
        long startOffset = partition.storedStartOffset();
        Worker worker = worker(config, freeThreads <= 0);
        cleaning.put(partition.id(), worker);
        counters.remove(new Ownership(partition.id(), partition.leaderEpoch()));
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(nothing -> survey(candidate, worker.rewriter), parts.executor())
                .thenComposeAsync(nothing -> clean(partition, candidate.topic(), worker), parts.executor())
                .exceptionally(error -> failed(partition, startOffset, FreshetException.of(error)))
                .whenComplete((isCleaned, error) -> finished(partition, worker));
    }

    private Worker worker(CleaningConfig config, boolean isInternalOnly) {
        CleaningConfig own = config.perThread(isInternalOnly);
        for (Worker known = idle.poll(); known != null; known = idle.poll()) {
            if (known.config.equals(own) && known.isInternalOnly == isInternalOnly) {
                return known;
            }
        }
        CompactionConfig defaults = CompactionConfig.defaults();
        long sharedBytes = Math.min(defaults.memoryBytes(), Runtime.getRuntime().maxMemory() / 8);
        long bufferBytes = Math.max(MIN_BUFFER_BYTES, isInternalOnly ? 0 : sharedBytes / config.threads());
        return new Worker(
                own,
                isInternalOnly,
                new StreamRewriter(
                        defaults.withPace(own.backoffMs(), own.bytesPerSecond()).withMemoryBytes(bufferBytes), parts));
    }

    private synchronized void finished(CleanablePartition partition, Worker worker) {
        cleaning.remove(partition.id());
        idle.push(worker);
    }

    /** Whether there are new objects to look at. */
    private CompletableFuture<Boolean> uploadOverdue(CleaningConfig config) {
        if (!tails.mustUpload(parts.clock().nanoTime(), config.backoffMs())) {
            return CompletableFuture.completedFuture(false);
        }
        return upload.get().handle((done, error) -> error == null);
    }

    private Optional<Candidate> findCandidate(CleaningConfig config, Predicate<String> hasThread) {
        long nowNanos = parts.clock().nanoTime();
        long nowMs = parts.clock().wallMs();
        quarantined.values().removeIf(held -> nowNanos - held.sinceNanos > QUARANTINE_NANOS);
        Set<Ownership> open = new HashSet<>();
        Optional<Candidate> dirtiest = Optional.empty();
        double maxRatio = 0;
        tails.begin();
        for (CleanablePartition partition : openPartitions.get()) {
            LogConfig topic = topicConfigs.apply(partition.id().topic());
            if (!topic.compact) {
                continue;
            }
            Ownership ownership = new Ownership(partition.id(), partition.leaderEpoch());
            open.add(ownership);
            quarantined.computeIfPresent(
                    ownership, (key, held) -> held.rewriteCount == partition.rewriteCount() ? held : null);
            tails.check(partition, topic, nowNanos, config.backoffMs());
            if (isCleaning(partition)) {
                continue;
            }
            CleaningPolicy counted = counters.computeIfAbsent(ownership, key -> new CleaningPolicy());
            CleanableRange all = counted.update(partition, topic, nowMs);
            maxRatio = Math.max(maxRatio, all.dirtyRatio());
            if (!hasThread.test(partition.id().topic())) {
                continue;
            }
            Candidate candidate = guarded(new Candidate(partition, topic, all), nowMs);
            if (candidate.isDue() && !quarantined.containsKey(ownership)) {
                dirtiest = dirtiest.filter(known -> dirtier().compare(known, candidate) >= 0)
                        .or(() -> Optional.of(candidate));
            }
        }
        surveyed.retainAll(open);
        counters.keySet().retainAll(open);
        quarantined.keySet().retainAll(open);
        meters.looked(maxRatio, quarantined.size());
        return dirtiest;
    }

    /** The guard is asked only if a pass is due, because it may have to read a table. */
    private Candidate guarded(Candidate candidate, long nowMs) {
        CleanablePartition partition = candidate.partition();
        long neededFrom = candidate.isDue() ? neededFrom(partition) : Long.MAX_VALUE;
        if (neededFrom >= candidate.range().endOffset()) {
            return candidate;
        }
        List<StreamSegment> segments = cleanable(partition, partition.storedStartOffset(), neededFrom);
        return new Candidate(
                partition, candidate.topic(), CleaningPolicy.range(partition, segments, candidate.topic(), nowMs));
    }

    private long neededFrom(CleanablePartition partition) {
        return guard.neededFrom(partition.id().topicPartition());
    }

    private static Comparator<Candidate> dirtier() {
        return Comparator.comparingDouble(candidate -> candidate.range().dirtyRatio());
    }

    /** The segments between the offsets that a pass may rewrite. The list ends early if a merge interferes with reading it. */
    private static List<StreamSegment> cleanable(CleanablePartition partition, long fromOffset, long toOffset) {
        List<StreamSegment> found = new ArrayList<>();
        SegmentCursor segments = new SegmentCursor(partition, fromOffset);
        StreamSegment next = segments.next();
        while (next != null
                && next.endOffset() <= toOffset
                && (found.isEmpty()
                        || next.startOffset() >= found.get(found.size() - 1).endOffset())) {
            found.add(next);
            next = segments.next();
        }
        // Read last, so that the limit also covers segments that were written after a switch.
        long limit = partition.uncleanableFrom();
        return found.stream().takeWhile(segment -> segment.endOffset() <= limit).toList();
    }

    /**
     * A partition that was just opened knows the cleaned end offset of its last trailer only, which may have been written
     * before the last cleaning. A greater one can only be in a segment that seems dirty, so those trailers are read once.
     */
    private CompletableFuture<Void> survey(Candidate candidate, StreamRewriter rewriter) {
        CleanablePartition partition = candidate.partition();
        Ownership ownership = new Ownership(partition.id(), partition.leaderEpoch());
        if (!surveyed.add(ownership)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> requested = CompletableFuture.completedFuture(null);
        for (StreamSegment segment : cleanable(partition, candidate.range().firstDirtyOffset(), Long.MAX_VALUE)) {
            requested = requested.thenCompose(nothing -> rewriter.checkpoint(segment)
                    .thenAccept(checkpoint -> partition.cleaned(CleanablePartition.cleanedEndOffset(checkpoint))));
        }
        return requested.whenComplete((nothing, error) -> {
            if (error != null) {
                surveyed.remove(ownership);
            }
        });
    }

    private CompletableFuture<Boolean> clean(CleanablePartition partition, LogConfig topic, Worker worker) {
        long nowMs = parts.clock().wallMs();
        List<StreamSegment> segments = cleanable(partition, partition.storedStartOffset(), neededFrom(partition));
        Candidate candidate = new Candidate(partition, topic, CleaningPolicy.range(partition, segments, topic, nowMs));
        if (!candidate.isDue()) {
            return CompletableFuture.completedFuture(true);
        }
        long startNanos = parts.clock().nanoTime();
        return new CleaningPass(worker.config, worker.rewriter, meters, parts.executor(), partition, topic, nowMs)
                .run(candidate.range(), segments)
                .thenApply(end -> {
                    LOG.info(
                            "Log compaction of {} from offset {} to {} took {} ms ({} clean bytes, {} dirty bytes)",
                            partition.id(),
                            candidate.range().firstDirtyOffset(),
                            end.isPresent()
                                    ? end.get()
                                    : "none (result discarded because the segments changed concurrently)",
                            (parts.clock().nanoTime() - startNanos) / 1_000_000,
                            candidate.range().cleanBytes(),
                            candidate.range().dirtyBytes());
                    return end.isPresent();
                });
    }

    /** A later round tries again: soon after a passing trouble, much later when something is damaged. */
    private synchronized boolean failed(CleanablePartition partition, long startOffset, FreshetException cause) {
        if (closed) {
            return false;
        }
        boolean wasTrimmed = cause.kind() == ErrorKind.INVALID && partition.storedStartOffset() > startOffset;
        if (wasTrimmed || cause.kind().isRetriable() || TRANSIENT.contains(cause.kind())) {
            LOG.info(
                    "Log compaction of {} was aborted ({}: {}); retrying in a later round",
                    partition.id(),
                    cause.kind(),
                    cause.getMessage());
            return false;
        }
        meters.failures.increment();
        quarantined.put(
                new Ownership(partition.id(), partition.leaderEpoch()),
                new Quarantine(parts.clock().nanoTime(), partition.rewriteCount()));
        LOG.error("Log compaction of {} failed; skipping the partition for one hour", partition.id(), cause);
        return false;
    }

    /** Starts no more rounds. A round in progress stops at its next step. */
    @Override
    public synchronized void close() {
        closed = true;
        cleaning.values().forEach(worker -> worker.rewriter.close());
        if (timer != null) {
            timer.cancel();
        }
    }
}
