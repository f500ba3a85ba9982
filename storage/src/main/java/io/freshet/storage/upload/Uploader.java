// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.storage.StorageConfig;
import io.freshet.storage.UploadTarget;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.WalLane;
import io.freshet.wal.WriteAheadLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when an upload round begins (bytes, age, WAL space, explicit request), limits the number of rounds in progress, and commits them
 * in the order in which they took their runs, so that a stream's segments are always contiguous. Trims the WAL lanes after each round.
 * Round bookkeeping is guarded by this object's lock; the rest is thread-safe.
 */
public final class Uploader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Uploader.class);
    private static final long TICK_MS = 200;
    private static final long SLOW_COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long OUTAGE_AGE_MS = 1_000;
    /** Share of the room for uncommitted bytes in use from which on uploads do not wait for size or age. */
    private static final double LOW_SPACE = 0.5;
    /** Share from which on even a few bytes are uploaded: small appends take more of the WAL than their bytes. */
    private static final double VERY_LOW_SPACE = 0.75;

    private final UploadParts parts;
    private final UploadMeters meters;
    private final UploadRetries retries;
    private final ObjectIds ids;
    private final long objectBytes;
    private final Cancellable tick;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicInteger handOvers = new AtomicInteger();
    private final AtomicBoolean kicked = new AtomicBoolean();
    private volatile long pendingSinceNanos;
    private volatile boolean closed;
    private volatile boolean isUrgent;
    /** At first for what the lanes brought from a former process. */
    private volatile boolean isTrimDue = true;
    /** The lanes' ends when they were last trimmed, added up. */
    private volatile long trimmedAtEnds;

    private volatile int rounds;
    private volatile boolean preparing;
    private volatile boolean committing;
    private volatile long commitStartNanos;
    private volatile @Nullable UploadRound newestRound;

    /** For each round in progress, when its oldest record was appended. */
    private final Queue<Long> roundsSinceNanos = new ConcurrentLinkedQueue<>();

    private List<CompletableFuture<Void>> requested = new ArrayList<>();
    private CompletableFuture<Void> lastCommit = CompletableFuture.completedFuture(null);

    public Uploader(UploadParts parts) {
        this.parts = parts;
        this.meters = new UploadMeters(parts.storage().meters());
        this.retries = new UploadRetries(parts.storage().scheduler(), () -> closed);
        this.ids = new ObjectIds(parts.storage().metadata(), retries);
        long room =
                Math.min(parts.lanes().smallestCapacityBytes(), parts.config().tailCacheBytes());
        this.objectBytes = Math.max(1, Math.min(parts.config().objectBytes(), room / 4));
        this.tick = parts.storage().scheduler().scheduleRepeatedly(TICK_MS, this::tick);
    }

    /** {@code bytes} more wait for an upload. Cheap: called for each append. */
    public void pending(long bytes) {
        long all = pendingBytes.addAndGet(bytes);
        if (all == bytes) {
            pendingSinceNanos = parts.storage().clock().nanoTime();
        }
        if (all >= objectBytes && mayStart(all)) {
            kick();
        }
    }

    /** The age of the oldest record whose upload is in progress; 0 if there is none. */
    public long lagMs() {
        Long sinceNanos = roundsSinceNanos.peek();
        return sinceNanos == null
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(parts.storage().clock().nanoTime() - sinceNanos);
    }

    /** Uploads everything appended so far; completes when it is committed (streams that were lost are left out). */
    public CompletableFuture<Void> uploadNow() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(closedError());
            }
            requested.add(done);
        }
        kick();
        return done;
    }

    /** As {@link #uploadNow}, but does not wait for a slow object store if the objects can be staged. */
    public CompletableFuture<Void> uploadForHandOver() {
        handOvers.incrementAndGet();
        return uploadNow().whenComplete((nothing, error) -> handOvers.decrementAndGet());
    }

    /** Uploads what is pending at the next tick, so that the streams of a failover share an object. */
    public void uploadSoon() {
        isUrgent = true;
    }

    /** Completes when all rounds that took their runs before this call are committed or abandoned. */
    public synchronized CompletableFuture<Void> settled() {
        CompletableFuture<Void> after = new CompletableFuture<>();
        lastCommit.whenComplete((nothing, error) -> after.complete(null));
        return after;
    }

    /** Called when WAL records were released outside of a round. The lanes are trimmed once no upload is in progress. */
    public void trimWhenIdle() {
        isTrimDue = true;
    }

    private void tick() {
        long nowNanos = parts.storage().clock().nanoTime();
        parts.lanes().all().forEach(lane -> lane.watch(nowNanos, parts.target().survivesOutages()));
        UploadRound round = newestRound;
        if (round != null) {
            round.skipOutages();
        }
        trimIfIdle();
        kick();
    }

    /**
     * A WAL may hold records that no round will ever begin for: those that a former process uploaded and did not live to trim, and those that
     * became durable after their partition had closed here.
     */
    private void trimIfIdle() {
        boolean isIdle = pendingBytes.get() == 0 && rounds == 0;
        if (isIdle
                && !closed
                && (isTrimDue || ends() != trimmedAtEnds || parts.lanes().load() >= LOW_SPACE)) {
            isTrimDue = false;
            trimLanes();
        }
    }

    private long ends() {
        return parts.lanes().all().stream()
                .mapToLong(lane -> lane.wal().endLsn())
                .sum();
    }

    private void kick() {
        if (closed || !kicked.compareAndSet(false, true)) {
            return;
        }
        try {
            parts.storage().executor().execute(this::startIfDue);
        } catch (RejectedExecutionException e) {
            kicked.set(false);
            LOG.warn("The upload executor is full; the next trigger will retry");
        }
    }

    private void startIfDue() {
        kicked.set(false);
        List<CompletableFuture<Void>> responded;
        synchronized (this) {
            if (closed || !mayStart(pendingBytes.get()) || !isDue()) {
                return;
            }
            preparing = true;
            isUrgent = false;
            rounds++;
            responded = requested;
            requested = new ArrayList<>();
            roundsSinceNanos.add(
                    pendingBytes.get() > 0
                            ? pendingSinceNanos
                            : parts.storage().clock().nanoTime());
            pendingBytes.set(0);
        }
        long startNanos = parts.storage().clock().nanoTime();
        UploadRound round = new UploadRound(parts, () -> pending(1));
        newestRound = round;
        CompletableFuture<List<SegmentRun>> taken = round.takeRuns();
        if (!responded.isEmpty()) {
            parts.lanes().all().forEach(lane -> lane.wal().hurry()); // a caller waits for the runs to be durable
        }
        taken.whenComplete((runs, error) -> {
                    if (error != null) {
                        runsTaken();
                    }
                })
                .thenCompose(this::upload)
                .whenComplete((nothing, error) -> finished(startNanos, responded, error));
    }

    /**
     * Additional rounds help only if the store's latency limits the throughput. If they were not full, or had to wait for the quorum, they
     * would only add requests.
     */
    private boolean mayStart(long pending) {
        return !preparing
                && rounds < parts.config().uploadsInFlight()
                && (rounds < StorageConfig.BASE_UPLOADS_IN_FLIGHT || (pending >= objectBytes && !isCommitSlow()));
    }

    private boolean isCommitSlow() {
        return committing && parts.storage().clock().nanoTime() - commitStartNanos > SLOW_COMMIT_NANOS;
    }

    private boolean isDue() {
        long pending = pendingBytes.get();
        if (!requested.isEmpty() || pending >= objectBytes) {
            return true;
        }
        long ageNanos = parts.storage().clock().nanoTime() - pendingSinceNanos;
        if (pending > 0 && ageNanos >= maxAgeMs() * 1_000_000L) {
            return true;
        }
        if (pending == 0 || rounds > 0) {
            return false;
        }
        double load = parts.lanes().load();
        return load >= VERY_LOW_SPACE || (load >= LOW_SPACE && pending >= objectBytes / 8);
    }

    private long maxAgeMs() {
        long ageMs = isUrgent ? 0 : parts.config().uploadAgeMs();
        for (WalLane lane : parts.lanes().all()) {
            ageMs = Math.min(
                    ageMs, lane.needsUpload() ? OUTAGE_AGE_MS : lane.wal().maxUploadAgeMs());
        }
        return ageMs;
    }

    /** The runs are taken: the next round may take its own. Completes when this one is committed and the lanes are trimmed. */
    private CompletableFuture<Void> upload(List<SegmentRun> runs) {
        List<ObjectUpload> objects = new ArrayList<>();
        for (List<SegmentRun> group : BundlePlan.divide(
                runs, parts.config().largeRunBytes(), parts.config().maxObjectBytes())) {
            objects.add(new ObjectUpload(parts, retries, ids, meters, this::waiter, group));
        }
        CompletableFuture<Void> puts = UploadRound.putAll(objects);
        CompletableFuture<Void> committed;
        synchronized (this) {
            preparing = false;
            committed = lastCommit
                    .handle((nothing, error) -> null)
                    .thenCompose(nothing -> puts)
                    .thenCompose(nothing -> commit(objects))
                    .whenComplete((nothing, error) -> ended(objects, error))
                    .thenRunAsync(this::trimLanes, parts.storage().executor());
            lastCommit = committed;
        }
        kick();
        return committed;
    }

    private UploadTarget.Waiter waiter() {
        if (handOvers.get() > 0) {
            return UploadTarget.Waiter.HANDOVER;
        }
        return parts.lanes().load() >= LOW_SPACE || maxAgeMs() <= OUTAGE_AGE_MS
                ? UploadTarget.Waiter.WAL
                : UploadTarget.Waiter.NONE;
    }

    private CompletableFuture<Void> commit(List<ObjectUpload> objects) {
        commitStartNanos = parts.storage().clock().nanoTime();
        committing = true;
        return UploadRound.commitAll(objects).whenComplete((nothing, error) -> committing = false);
    }

    private synchronized void runsTaken() {
        preparing = false;
    }

    private static void ended(List<ObjectUpload> objects, @Nullable Throwable error) {
        objects.forEach(ObjectUpload::release);
        if (error != null) {
            FreshetException cause = FreshetException.of(error);
            objects.forEach(object -> object.stop(cause));
        }
    }

    private void finished(long startNanos, List<CompletableFuture<Void>> responded, @Nullable Throwable error) {
        synchronized (this) {
            rounds--;
            roundsSinceNanos.remove();
        }
        meters.roundTime.record(parts.storage().clock().nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        if (error != null) {
            FreshetException cause = FreshetException.of(error);
            if (!closed) {
                LOG.error("An upload round was abandoned ({}): {}", cause.kind(), cause.getMessage(), cause);
            }
            responded.forEach(request -> request.completeExceptionally(cause));
        } else {
            responded.forEach(request -> request.complete(null));
        }
        kick();
    }

    /**
     * Frees each lane below the oldest record that any stream still needs. After the close the tails may be gone from memory
     * while their records are still needed: then nothing is trimmed (the lanes are closed before the tails are dropped).
     */
    private void trimLanes() {
        trimmedAtEnds = ends();
        for (WalLane lane : parts.lanes().all()) {
            if (!closed && lane.failure().isEmpty()) {
                trim(lane);
            }
        }
    }

    /**
     * Reads the lane's end before querying the tails, because all records below it have already reported their positions to their streams.
     */
    private void trim(WalLane lane) {
        WriteAheadLog wal = lane.wal();
        long needed = wal.endLsn();
        for (StreamTail tail : parts.tails().all()) {
            needed = Math.min(needed, tail.firstUncommittedLsn(lane.index()));
        }
        long lsn = needed;
        if (lsn <= wal.startLsn()) {
            return;
        }
        wal.trim(lsn).whenComplete((nothing, error) -> {
            if (error != null && !closed) {
                LOG.warn(
                        "Failed to trim WAL lane {} to LSN {}; the next upload will retry",
                        lane.displayName(),
                        lsn,
                        error);
            }
        });
    }

    private static FreshetException closedError() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "Storage is closed; reopen it");
    }

    /** Starts no more rounds and abandons those in progress at their next step. Their uncommitted records remain in the WAL. */
    @Override
    public void close() {
        List<CompletableFuture<Void>> pending;
        synchronized (this) {
            closed = true;
            pending = requested;
            requested = new ArrayList<>();
        }
        tick.cancel();
        retries.onStop();
        pending.forEach(request -> request.completeExceptionally(closedError()));
    }
}
