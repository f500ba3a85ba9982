// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.partition.SegmentCursor;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.StreamSegment;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the log start of each open partition past the segments that exceed {@code retention.ms} or {@code retention.bytes}, if the
 * topic's {@code cleanup.policy} includes {@code delete}. Only whole, committed segments are deleted, oldest first. A failed partition is
 * retried in the next round. A round reads only the segments that it deletes and the next one. Rounds run on the scheduler; any thread may
 * start or stop them.
 */
public final class Retention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final int SEGMENTS_PER_RETENTION = 8;

    private final Supplier<? extends Collection<? extends PartitionQueries>> openPartitions;
    private final Function<String, LogConfig> topicConfigs;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Counter deletedSegments;
    private final Counter failures;
    /** Belongs to the round that runs. */
    private final ArrivalTimes arrivals = new ArrivalTimes();

    /** A long trim can outlast a round. The next round skips its partition. */
    private final Set<TopicIdPartition> trimming = ConcurrentHashMap.newKeySet();

    /** Those that wait for the upload of an expired tail. Later rounds do not wait with them. */
    private final Set<TopicIdPartition> uploading = ConcurrentHashMap.newKeySet();

    private final RetentionGuard guard;
    private Scheduler.@Nullable Cancellable rounds;

    /**
     * @param openPartitions the partitions that this broker leads now
     * @param topicConfigs a topic's settings by its name
     * @param guard what it needs stays
     * @param clock wall time that record timestamps are held against
     */
    public Retention(
            Supplier<? extends Collection<? extends PartitionQueries>> openPartitions,
            Function<String, LogConfig> topicConfigs,
            RetentionGuard guard,
            Clock clock,
            Scheduler scheduler,
            MeterRegistry meters) {
        this.guard = guard;
        this.openPartitions = openPartitions;
        this.topicConfigs = topicConfigs;
        this.clock = clock;
        this.scheduler = scheduler;
        this.deletedSegments = meters.counter("freshet.retention.segments");
        this.failures = meters.counter("freshet.retention.failures");
    }

    /** How long a merge of segments may delay the expiry of their records. */
    public static long maxDelayMs(LogConfig topic) {
        return topic.delete && topic.retentionMs >= 0
                ? Math.max(1, topic.retentionMs / SEGMENTS_PER_RETENTION)
                : Long.MAX_VALUE;
    }

    /** The maximum size of a merged segment with which {@code retention.bytes} still takes effect. */
    public static long maxSegmentBytes(LogConfig topic) {
        return topic.delete && topic.retentionSize >= 0
                ? Math.max(topic.segmentSize(), topic.retentionSize / SEGMENTS_PER_RETENTION)
                : Long.MAX_VALUE;
    }

    /** Begins rounds: the first after {@code initialDelayMs}, then every {@code periodMs}. */
    public synchronized void start(long initialDelayMs, long periodMs) {
        if (rounds != null) {
            throw new IllegalStateException("Retention has already been started");
        }
        rounds = scheduler.schedule(initialDelayMs, () -> {
            runOnce();
            continueEvery(periodMs);
        });
    }

    private synchronized void continueEvery(long periodMs) {
        if (rounds != null) {
            rounds = scheduler.scheduleRepeatedly(periodMs, this::runOnce);
        }
    }

    @Override
    public synchronized void close() {
        if (rounds != null) {
            rounds.cancel();
            rounds = null;
        }
    }

    /** One round over all open partitions. Returns when every trim has been asked for, not when it is durable. */
    public void runOnce() {
        Collection<? extends PartitionQueries> open = openPartitions.get();
        arrivals.retain(open.stream().map(PartitionQueries::id).collect(Collectors.toSet()));
        for (PartitionQueries partition : open) {
            attempt(partition, () -> uploadAndApplyTo(partition));
        }
    }

    private void attempt(PartitionQueries partition, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            reportFailure(partition, e);
        }
    }

    private void uploadAndApplyTo(PartitionQueries partition) {
        LogConfig config = topicConfigs.apply(partition.id().topic());
        if (config.delete && config.retentionMs >= 0 && !uploading.contains(partition.id())) {
            CompletableFuture<?> upload = partition.uploadExpired(clock.wallMs() - config.retentionMs);
            if (!upload.isDone()) {
                uploading.add(partition.id());
                // The uploader reports its own failures.
                upload.whenComplete((done, failure) -> scheduler.schedule(0, () -> {
                    uploading.remove(partition.id());
                    attempt(partition, () -> applyTo(partition));
                }));
                return;
            }
        }
        applyTo(partition);
    }

    private void applyTo(PartitionQueries partition) {
        LogConfig config = topicConfigs.apply(partition.id().topic());
        if (!config.delete || trimming.contains(partition.id())) {
            return;
        }
        Expired expired = findExpired(partition, config);
        long count = expired.count;
        long newStartOffset = Math.min(expired.endOffset, partition.highWatermark());
        if (newStartOffset <= partition.logStartOffset()) {
            return;
        }
        LOG.info(
                "Retention is advancing the log start offset of {} to {} and deleting {} segments",
                partition.id(),
                newStartOffset,
                count);
        CompletableFuture<Void> trim = partition.trim(newStartOffset);
        trimming.add(partition.id());
        trim.whenComplete((done, failure) -> {
            trimming.remove(partition.id());
            if (failure == null) {
                deletedSegments.increment(count);
            } else {
                reportFailure(partition, failure);
            }
        });
    }

    /** The first {@code count} segments of a partition. */
    private record Expired(long count, long endOffset) {}

    /** The longer of the prefixes that have expired under the two limits, excluding segments that are still needed. */
    private Expired findExpired(PartitionQueries partition, LogConfig config) {
        SegmentCursor segments = new SegmentCursor(partition, partition.logStartOffset());
        long excessBytes = config.retentionSize < 0 ? -1 : partition.retainedBytes() - config.retentionSize;
        boolean isTooOld = config.retentionMs >= 0;
        AgeCheck age = new AgeCheck(partition, config.retentionMs);
        long neededFrom = -1;
        long count = 0;
        long endOffset = 0;
        for (StreamSegment segment = segments.next(); segment != null; segment = segments.next()) {
            excessBytes -= segment.sizeBytes();
            isTooOld = isTooOld && age.isTooOld(segment);
            if (!isTooOld && excessBytes < 0) {
                break;
            }
            if (count == 0) {
                neededFrom = Math.min(
                        partition.keptFrom(), guard.neededFrom(partition.id().topicPartition()));
            }
            if (segment.endOffset() > neededFrom) {
                break;
            }
            count++;
            endOffset = segment.endOffset();
        }
        return new Expired(count, endOffset);
    }

    private void reportFailure(PartitionQueries partition, Throwable failure) {
        failures.increment();
        LOG.warn("Failed to apply retention to {}; retrying in the next round", partition.id(), failure);
    }

    /**
     * Judges the segments of one partition by their age, in offset order. A segment without a timestamp (its records have none, or log
     * compaction emptied it) expires with the next one that has one, or when it has been there for long enough.
     */
    private final class AgeCheck {
        private final PartitionQueries partition;
        private final long retentionMs;
        private final long nowMs = clock.wallMs();
        private final long steadyMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());

        /** Where the current run of segments without timestamps ends, and whether the segment after it has expired. */
        private long untimedEndOffset = -1;

        private boolean isNextTooOld;

        AgeCheck(PartitionQueries partition, long retentionMs) {
            this.partition = partition;
            this.retentionMs = retentionMs;
        }

        boolean isTooOld(StreamSegment segment) {
            if (segment.maxTimestampMs() >= 0) {
                return nowMs - segment.maxTimestampMs() > retentionMs;
            }
            if (segment.endOffset() > untimedEndOffset) {
                arrivals.seen(partition.id(), partition.manifestSummary().endOffset(), steadyMs, retentionMs);
                Optional<StreamSegment> next = partition.firstSegmentSince(segment.endOffset(), 0);
                untimedEndOffset = next.map(StreamSegment::startOffset).orElse(Long.MAX_VALUE);
                isNextTooOld = next.isPresent() && isTooOld(next.get());
            }
            return isNextTooOld || arrivals.ageMs(partition.id(), segment.endOffset(), steadyMs) > retentionMs;
        }
    }
}
