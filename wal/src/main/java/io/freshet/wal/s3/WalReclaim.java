// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.wal.express.LateFences;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees sealed S3 WALs of all brokers. Once all records of a WAL are uploaded, it is marked as freed in the quorum, and then its slots are
 * deleted. Its fence stays as long as a put of its owner might still be in flight: until it is old enough by the wall clocks, and this
 * process has known it for {@link S3WalConfig#fenceWatchedMs} on its monotonic clock. Then the WAL is retired and everything under its
 * prefix is deleted. Runs on every broker; only the lease holder is active. The quorum rejects an unsafe request to free a WAL, so the
 * lease only avoids duplicate work.
 *
 * <p>Single writer: everything runs as a task on the executor of the services.
 */
public final class WalReclaim implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WalReclaim.class);
    private static final int TRIES = 10;

    private static final long SHORTEST_WAIT_MS = 1_000;

    private final Config config;
    private final Parts parts;
    private final S3WalServices services;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final WalSeals seals;
    private final WalRemoval removal;
    private final LateFences lateFences;
    private final Map<WalKey, Long> fencedSinceNs = new HashMap<>();
    private final Map<WalKey, Long> notBeforeNs = new HashMap<>();

    /** The freed WALs whose slots this process has deleted. Whoever freed the others may have stopped before doing so. */
    private final Set<WalKey> emptied = new HashSet<>();

    private final Scheduler.Cancellable timer;
    private final Counter freedWals;
    private final Counter retiredWals;
    private boolean isBusy;
    private boolean isCleaning;
    private volatile boolean isClosed;

    /**
     * When it acts.
     *
     * @param periodMs pause between two looks at the metadata
     * @param fenceRetentionMs as in {@link S3WalConfig}
     */
    public record Config(long periodMs, long fenceRetentionMs) {}

    /** What it works with. */
    public record Parts(
            WalStores stores,
            SlotFormat format,
            WalCatalog catalog,
            WalRegistry registry,
            CommittedEnds streams,
            JobLease lease) {}

    /** How far objects hold a stream. */
    public interface CommittedEnds {
        /** Local read; empty if the stream does not exist (any more). */
        OptionalLong committedEnd(long streamId);
    }

    /** The sole right to do a job for a while. */
    public interface JobLease {
        CompletableFuture<Boolean> lease(String job, long durationMs);
    }

    public WalReclaim(Config config, Parts parts, S3WalServices services) {
        this.config = config;
        this.parts = parts;
        this.services = services;
        this.tasks = new SerialTasks(services.executor());
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.seals = new WalSeals(parts.catalog);
        this.removal = new WalRemoval(parts.stores, retries);
        this.lateFences = new LateFences(parts.stores, parts.registry, parts.format, retries);
        this.freedWals = services.meters().counter("freshet.wal.s3.sealed.freed");
        this.retiredWals = services.meters().counter("freshet.wal.s3.sealed.retired");
        this.timer = services.scheduler().scheduleRepeatedly(config.periodMs(), () -> tasks.execute(this::check));
    }

    private void check() {
        if (isBusy || isClosed) {
            return;
        }
        lateFences.check(parts.catalog.wals(), services.clock().nanoTime());
        List<WalState> freeable = freeable();
        List<WalState> old = mayBeOld();
        if (freeable.isEmpty() && old.isEmpty()) {
            return;
        }
        isBusy = true;
        RetryLoop.start(() -> parts.lease.lease("reclaim-sealed-wals", 2 * config.periodMs() + 60_000))
                .thenCompose(isMine ->
                        isMine ? freeAll(freeable).thenRunAsync(() -> clean(freeable, old), tasks) : nothing())
                .whenComplete((done, error) -> tasks.execute(() -> {
                    isBusy = false;
                    logFailure(error);
                }));
    }

    private void logFailure(@Nullable Throwable error) {
        if (error != null && !isClosed) {
            LOG.warn(
                    "Failed to reclaim sealed S3 WALs; will retry: {}",
                    FreshetException.of(error).getMessage());
        }
    }

    private List<WalState> freeable() {
        Map<WalKey, WalSeal> sealed = new HashMap<>();
        for (WalSeal seal : seals.unfreed()) {
            sealed.put(new WalKey(seal.brokerId(), seal.brokerEpoch()), seal);
        }
        List<WalState> found = new ArrayList<>();
        for (WalState wal : parts.catalog.wals()) {
            WalSeal seal = sealed.get(WalKey.of(wal));
            boolean mayHaveSlots = wal.isFreed() && wal.sealedEndSlot() > 0 && !emptied.contains(WalKey.of(wal));
            if (mayHaveSlots || (seal != null && isCommitted(seal))) {
                found.add(wal);
            }
        }
        return found;
    }

    private boolean isCommitted(WalSeal seal) {
        for (Map.Entry<Long, Long> end : seal.streamEnds().entrySet()) {
            OptionalLong committed = parts.streams.committedEnd(end.getKey());
            if (committed.isPresent() && committed.getAsLong() < end.getValue()) {
                return false;
            }
        }
        return true;
    }

    /** Freed WALs whose fences this process has known for long enough. The fence comes before the seal. */
    private List<WalState> mayBeOld() {
        long nowNs = services.clock().nanoTime();
        long watchedNs = TimeUnit.MILLISECONDS.toNanos(S3WalConfig.fenceWatchedMs(config.fenceRetentionMs()));
        Set<WalKey> sealed = new HashSet<>();
        List<WalState> found = new ArrayList<>();
        for (WalState wal : parts.catalog.wals()) {
            WalKey key = WalKey.of(wal);
            if (!wal.isSealed()) {
                continue;
            }
            sealed.add(key);
            boolean isWatched = nowNs - fencedSinceNs.computeIfAbsent(key, unseen -> nowNs) >= watchedNs;
            if (isWatched && wal.isFreed() && nowNs - notBeforeNs.getOrDefault(key, nowNs) >= 0) {
                found.add(wal);
            }
        }
        fencedSinceNs.keySet().retainAll(sealed);
        notBeforeNs.keySet().retainAll(sealed);
        emptied.retainAll(sealed);
        return found;
    }

    private CompletableFuture<Void> freeAll(List<WalState> freeable) {
        CompletableFuture<Void> done = nothing();
        for (WalState wal : freeable) {
            done = done.thenCompose(former -> isClosed || wal.isFreed() ? nothing() : trim(wal, () -> freed(wal)));
        }
        return done;
    }

    private CompletableFuture<Void> freed(WalState wal) {
        freedWals.increment();
        LOG.info("Reclaimed {}: all of its records have been uploaded to objects", WalKey.nameOf(wal));
        return nothing();
    }

    /** Uses the object store. Freeing does not wait for this, because replicas keep their slots until their WAL is freed. */
    private void clean(List<WalState> freeable, List<WalState> old) {
        if (isCleaning) {
            return;
        }
        isCleaning = true;
        CompletableFuture<Void> done = nothing();
        for (WalState wal : freeable) {
            done = done.thenCompose(former -> isClosed ? nothing() : empty(wal));
        }
        for (WalState wal : old) {
            done = done.thenCompose(former -> isClosed ? nothing() : retireIfOld(wal));
        }
        done.whenComplete((cleaned, error) -> tasks.execute(() -> {
            isCleaning = false;
            logFailure(error);
        }));
    }

    private static CompletableFuture<Void> nothing() {
        return CompletableFuture.completedFuture(null);
    }

    /** The trim is repeated for a freed WAL, because its slots may be deleted only when the metadata mirror has the trim. */
    private CompletableFuture<Void> empty(WalState wal) {
        return trim(wal, () -> removal.deleteSlots(wal).thenRunAsync(() -> emptied.add(WalKey.of(wal)), tasks));
    }

    private CompletableFuture<Void> trim(WalState wal, Supplier<CompletableFuture<Void>> next) {
        return retries.repeat(TRIES, () -> parts.registry.trim(wal.brokerId(), wal.brokerEpoch(), wal.sealedEndSlot()))
                .thenCompose(trimmed -> next.get())
                .exceptionallyCompose(error -> {
                    // The quorum knows better than this copy of the metadata: a later look will see why.
                    FreshetException rejection = FreshetException.of(error);
                    return rejection.kind() == ErrorKind.INVALID
                            ? CompletableFuture.<Void>completedFuture(null)
                            : CompletableFuture.<Void>failedFuture(rejection);
                });
    }

    private CompletableFuture<Void> retireIfOld(WalState wal) {
        return removal.statEnd(wal).thenCompose(stat -> {
            long ageMs = stat.map(found -> services.clock().wallMs() - found.modifiedAtMs())
                    .orElse(config.fenceRetentionMs());
            if (ageMs < config.fenceRetentionMs()) {
                long waitMs = Math.max(
                        SHORTEST_WAIT_MS, Math.min(config.fenceRetentionMs(), config.fenceRetentionMs() - ageMs));
                notBeforeNs.put(WalKey.of(wal), services.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs));
                return CompletableFuture.completedFuture(null);
            }
            return retire(wal);
        });
    }

    private CompletableFuture<Void> retire(WalState wal) {
        return retries.repeat(TRIES, () -> parts.registry.retire(wal.brokerId(), wal.brokerEpoch()))
                .thenCompose(retired -> {
                    retiredWals.increment();
                    return removal.deleteAll(wal);
                });
    }

    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
    }
}
