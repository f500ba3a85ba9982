// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.partition.Partition;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes.Uploaded;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a leader does for undo: it uploads the partitions of closing topics and confirms that, trims records that are no longer kept, and
 * reports this broker's default retention and the sizes of marked partitions.
 * Each step follows from the current metadata, and is repeated until it shows there. Thread-safe.
 */
public final class UndoWork implements MetadataNode.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UndoWork.class);
    private static final long INTERVAL_MS = 1_000;

    /** For this long after a purge, trims do not wait for the next upload. */
    private static final long PURGE_MS = 10_000;

    /** How long a closing topic waits for its open transactions to end, so that an undelete has their outcome. */
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(5);

    private final MetadataNode metadata;
    private final Supplier<Collection<Partition>> partitions;
    private final Supplier<RetentionLimits> defaults;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Scheduler.Cancellable timer;
    private final long maxDeferralNs;
    private volatile long trimmedAllAtNs;

    /** The steps that are in progress, by their subject. */
    private final Set<Object> running = ConcurrentHashMap.newKeySet();

    private final Map<Uuid, Long> closingSinceNs = new ConcurrentHashMap<>();
    private volatile @Nullable RetentionLimits reported;
    private volatile boolean isClosed;
    private UndoState seen = UndoState.NONE;

    /** The caller adds it to the listeners of {@code metadata}. */
    public UndoWork(
            MetadataNode metadata,
            Supplier<Collection<Partition>> partitions,
            Supplier<RetentionLimits> defaults,
            long erasureDeadlineMs,
            Clock clock,
            Scheduler scheduler) {
        this.metadata = metadata;
        this.partitions = partitions;
        this.defaults = defaults;
        this.clock = clock;
        this.scheduler = scheduler;
        // The erasure of deleted records starts with their trim, and needs the rest of the deadline.
        this.maxDeferralNs = TimeUnit.MILLISECONDS.toNanos(erasureDeadlineMs / 6);
        this.trimmedAllAtNs = clock.nanoTime();
        this.timer = scheduler.scheduleRepeatedly(INTERVAL_MS, this::run);
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        UndoState before = seen;
        seen = metadata.undo();
        if (!isClosed
                && (seen.hasChanged(Closing.class, before)
                        || seen.hasChanged(Lowered.class, before)
                        || delta.configsDelta() != null
                        || delta.featuresDelta() != null)) {
            scheduler.schedule(0, this::run);
        }
    }

    /** Until then, topics may lack the marks for a changed default, so retention and log compaction must wait. */
    boolean hasReportedDefaults() {
        return FreshetVersion.of(metadata.image()) < FreshetVersion.UNDO
                || defaults.get().equals(reported);
    }

    private void run() {
        if (isClosed || FreshetVersion.of(metadata.image()) < FreshetVersion.UNDO) {
            return;
        }
        RetentionLimits limits = defaults.get();
        if (!limits.equals(reported)) {
            once(
                    "report",
                    () -> metadata.controller()
                            .submit(UndoCommandTypes.REPORT_RETENTION, limits)
                            .thenRun(() -> reported = limits));
        }
        UndoState undo = metadata.undo();
        closingSinceNs
                .keySet()
                .removeIf(topicId -> undo.get(Closing.class, topicId).isEmpty());
        if (undo.hasAny(Closing.class)) {
            partitions.get().stream()
                    .filter(partition ->
                            undo.get(Closing.class, partition.id().topicId()).isPresent())
                    .collect(Collectors.groupingBy(
                            partition -> partition.id().topicId(), TreeMap::new, Collectors.toList()))
                    .forEach((topicId, led) -> once(topicId, () -> confirm(topicId, led)));
        }
        if (undo.hasAny(Lowered.class) && FreshetVersion.of(metadata.image()) >= FreshetVersion.BOUNDED_UNDO) {
            once("sizes", this::reportSizes);
        }
        if (undo.hasAny(KeptRecords.class)) {
            boolean isUrgent = Math.abs(clock.wallMs() - undo.purgedAtMs()) < PURGE_MS
                    || clock.nanoTime() - trimmedAllAtNs > maxDeferralNs;
            if (isUrgent) {
                trimmedAllAtNs = clock.nanoTime();
            }
            for (Partition partition : partitions.get()) {
                undo.get(KeptRecords.class, partition.streamId())
                        .filter(kept -> kept.releasedOffset() > partition.storedStartOffset()
                                || kept.last().endOffset() > partition.logEndOffset())
                        .ifPresent(kept -> once(partition.id(), () -> partition.trimReleased(isUrgent)));
            }
        }
    }

    private CompletableFuture<?> reportSizes() {
        List<Lowered> reports = HeldSizes.unreported(metadata.undo(), partitions.get());
        return reports.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : metadata.controller().submit(UndoCommandTypes.REPORT_HELD, reports);
    }

    private CompletableFuture<?> confirm(Uuid topicId, List<Partition> led) {
        boolean waitsForTransactions =
                clock.nanoTime() - closingSinceNs.computeIfAbsent(topicId, id -> clock.nanoTime())
                        < TRANSACTION_TIMEOUT.toNanos();
        Set<Long> blocked = led.stream()
                .flatMap(partition -> partition.blockedProducers().stream())
                .collect(Collectors.toSet());
        Predicate<Partition> isUploaded = partition -> !partition.isFailed()
                && !(waitsForTransactions
                        && partition.openTransactions().before(Long.MAX_VALUE).stream()
                                .anyMatch(open -> !blocked.contains(open.producerId())))
                && partition.isSettled();
        // An upload includes all streams, so one partition can start it for the others.
        return led.stream()
                .filter(partition -> partition.committedEndOffset() < partition.logEndOffset())
                .findFirst()
                .map(partition -> partition.stream().upload(Long.MAX_VALUE))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(done -> trimReleased(led))
                .thenCompose(done -> {
                    List<Uploaded> uploaded = led.stream()
                            .filter(isUploaded)
                            .map(partition -> new Uploaded(
                                    topicId,
                                    partition.id().partition(),
                                    partition.leaderEpoch(),
                                    hasOpenTransaction(partition)))
                            .toList();
                    return metadata.controller().submit(UndoCommandTypes.CONFIRM_UPLOADED, uploaded);
                });
    }

    /** A deleted topic has no leader that could complete a deferred trim. A failure does not delay the deletion. */
    private static CompletableFuture<Void> trimReleased(List<Partition> led) {
        return CompletableFuture.allOf(led.stream()
                        .map(partition -> partition.trimReleased(true))
                        .toArray(CompletableFuture<?>[]::new))
                .exceptionally(error -> null);
    }

    /** Also while its marker is not uploaded. */
    private static boolean hasOpenTransaction(Partition partition) {
        return !partition.openTransactions().before(Long.MAX_VALUE).isEmpty() || !partition.isSettled();
    }

    private void once(Object subject, Supplier<CompletableFuture<?>> step) {
        if (running.add(subject)) {
            CompletableFuture.completedFuture(null)
                    .thenCompose(start -> step.get())
                    .whenComplete((done, error) -> {
                        running.remove(subject);
                        if (error != null) {
                            LOG.debug("An undo step for {} failed; retrying", subject, error);
                        }
                    });
        }
    }

    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
    }
}
