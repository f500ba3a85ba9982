// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.checkpoint.CheckpointCopies;
import io.freshet.storage.checkpoint.CheckpointNodes;
import io.freshet.storage.read.SegmentReader;
import io.freshet.storage.reclaim.ObjectReaper;
import io.freshet.storage.reclaim.OrphanSweeper;
import io.freshet.storage.recovery.LaneRecovery;
import io.freshet.storage.recovery.LaneRepair;
import io.freshet.storage.recovery.SealedTails;
import io.freshet.storage.recovery.TailRecovery;
import io.freshet.storage.stream.StreamMeters;
import io.freshet.storage.stream.StreamOpener;
import io.freshet.storage.stream.StreamParts;
import io.freshet.storage.stream.TrimCheckpoints;
import io.freshet.storage.stream.TrimPacing;
import io.freshet.storage.tail.Backpressure;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.StreamTails;
import io.freshet.storage.tail.TailMemory;
import io.freshet.storage.tail.WalLane;
import io.freshet.storage.tail.WalLanes;
import io.freshet.storage.upload.UploadParts;
import io.freshet.storage.upload.Uploader;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's storage: all its streams over its WAL lanes, one object store and the quorum. Safe for use by many threads; no
 * method but {@link #open(StorageConfig, StorageParts)} and {@link #close()} blocks.
 */
public final class StreamStorage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamStorage.class);
    private static final long HOUSEKEEPING_MS = 250;

    private final StorageParts parts;
    private final StreamTails tails;
    private final WalLanes lanes;
    private final Backpressure backpressure;
    private final Uploader uploader;
    private final SealedTails sealed;
    private final Optional<CheckpointCopies> copies;
    private final StreamOpener opener;
    private final ObjectReaper reaper;
    private final OrphanSweeper sweeper;
    private final List<LaneRepair> healing;
    private final Cancellable housekeeping;
    private volatile boolean closed;

    private StreamStorage(
            StorageConfig config,
            StorageParts parts,
            StreamTails tails,
            TailMemory memory,
            WalLanes lanes,
            Optional<CheckpointNodes> nodes,
            UploadTarget target) {
        this.parts = parts;
        this.tails = tails;
        this.lanes = lanes;
        this.backpressure = new Backpressure(lanes, this::uploadInBackground);
        this.uploader = new Uploader(new UploadParts(config, parts, tails, memory, lanes, target));
        this.sealed = new SealedTails(
                parts.sealedWals(),
                memory,
                parts.scheduler(),
                parts.meters(),
                this::uploadInBackground,
                parts.metadata()::nameOf);
        this.copies = nodes.map(holders -> new CheckpointCopies(parts, tails, holders));
        this.opener = new StreamOpener(new StreamParts(
                parts.metadata(),
                parts.segmentReader(),
                tails,
                memory,
                lanes,
                backpressure,
                uploader,
                sealed,
                new TrimCheckpoints(parts),
                copies,
                new StreamMeters(parts.meters()),
                new TrimPacing()));
        this.reaper = new ObjectReaper(config, parts);
        this.sweeper = new OrphanSweeper(config, parts);
        this.healing = lanes.all().stream()
                .map(lane -> new LaneRepair(lane, tails, uploader, parts.clock(), parts.executor()))
                .toList();
        this.housekeeping = parts.scheduler().scheduleRepeatedly(HOUSEKEEPING_MS, this::keepHouse);
        registerGauges(parts.meters(), memory);
    }

    /**
     * Opens the WAL lanes and takes what they hold and the quorum has not committed into memory. Blocks while they are read.
     * The metadata must have caught up before: a stream that it does not know is taken for deleted, its WAL records are lost.
     * Fails with INVALID if the lanes could hold more than the tail cache.
     */
    public static StreamStorage open(StorageConfig config, StorageParts parts) {
        return open(config, parts, Optional.empty(), UploadTarget.of(parts.objectStore()));
    }

    /**
     * The same for a broker that continues while the object store is unavailable.
     *
     * @param nodes keep copies of the checkpoints, so that streams can open
     * @param target receives the uploads; the object store of {@code parts} must read its objects
     */
    public static StreamStorage open(
            StorageConfig config, StorageParts parts, Optional<CheckpointNodes> nodes, UploadTarget target) {
        TailMemory memory = new TailMemory(config.tailCacheBytes());
        StreamTails tails = new StreamTails();
        TailRecovery recovery = new TailRecovery(
                parts.metadata(), tails, memory, streamId -> SealedTails.endOffset(parts.sealedWals(), streamId));
        long startNanos = parts.clock().nanoTime();
        WalLanes lanes = LaneRecovery.open(parts.lanes(), recovery, memory);
        try {
            config.checkWalCapacity(lanes.capacityBytes());
        } catch (FreshetException e) {
            lanes.close();
            recovery.abandon();
            throw e;
        }
        recovery.finish();
        recovery.leftBehind().report(parts.metadata(), parts.segmentReader());
        LOG.info(
                "Recovered {} WAL records ({} bytes) of {} streams in {} ms; {} were already uploaded,"
                        + " {} were rejected",
                recovery.keptRecords(),
                recovery.keptBytes(),
                tails.all().size(),
                (parts.clock().nanoTime() - startNanos) / 1_000_000,
                recovery.committedRecords(),
                recovery.rejectedRecords());
        parts.meters().counter("freshet.storage.recovery.records").increment(recovery.keptRecords());
        parts.meters().counter("freshet.storage.recovery.rejected").increment(recovery.rejectedRecords());
        return new StreamStorage(config, parts, tails, memory, lanes, nodes, target);
    }

    private void registerGauges(MeterRegistry meters, TailMemory memory) {
        gauge(meters, "freshet.storage.tail.bytes", memory, TailMemory::totalBytes);
        gauge(meters, "freshet.storage.tail.uncommitted.bytes", memory, TailMemory::uncommittedBytes);
        gauge(meters, "freshet.storage.tail.limit.bytes", memory, TailMemory::limitBytes);
        gauge(meters, "freshet.storage.tail.streams", tails, all -> all.all().size());
        for (WalLane lane : lanes.all()) {
            Gauge.builder("freshet.storage.wal.used", lane, WalLane::usedShare)
                    .tag("lane", lane.name())
                    .strongReference(true)
                    .register(meters);
            Gauge.builder(
                            "freshet.storage.wal.failed",
                            lane,
                            state -> state.failure().isPresent() ? 1 : 0)
                    .tag("lane", lane.name())
                    .strongReference(true)
                    .register(meters);
        }
        gauge(meters, "freshet.storage.overloaded", backpressure, state -> state.holdsWriters() ? 1 : 0);
    }

    private static <T> void gauge(MeterRegistry meters, String name, T source, ToDoubleFunction<T> value) {
        Gauge.builder(name, source, value).strongReference(true).register(meters);
    }

    /**
     * Opens a stream for its owner. Completes when its end and its owner's state are known. Many streams may be opened concurrently. An
     * older ownership of the same stream in this process ends here (FENCED), but its acknowledged bytes are kept. Fails with FENCED if the
     * stream is gone or the quorum has a newer leader epoch, UNAVAILABLE if the object store does not respond.
     *
     * @param source provides the owner's state when a segment is sealed; called from upload threads once this has completed
     */
    public CompletableFuture<StreamLog> open(long streamId, int leaderEpoch, SegmentCheckpoint.Source source) {
        if (closed) {
            return CompletableFuture.failedFuture(closedError());
        }
        return opener.open(streamId, leaderEpoch, source)
                .handle((log, error) -> {
                    if (closed) { // its tail was released and would report a wrong end offset
                        return CompletableFuture.<StreamLog>failedFuture(closedError());
                    }
                    return error == null
                            ? CompletableFuture.completedFuture(log)
                            : CompletableFuture.<StreamLog>failedFuture(FreshetException.unwrap(error));
                })
                .thenCompose(outcome -> outcome);
    }

    private static FreshetException closedError() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "Storage is closed; reopen it");
    }

    /**
     * Seals and uploads everything appended so far; completes when it is committed and the WAL is trimmed. Used before a
     * clean stop, so that the next start has nothing to recover. Fails with UNAVAILABLE if storage is closed meanwhile.
     */
    public CompletableFuture<Void> uploadNow() {
        return uploader.uploadNow();
    }

    /** See {@link Uploader#uploadForHandOver}. */
    public CompletableFuture<Void> uploadForHandOver() {
        return uploader.uploadForHandOver();
    }

    /** See {@link Uploader#lagMs}. */
    public long uploadLagMs() {
        return uploader.lagMs();
    }

    private CompletableFuture<?> uploadInBackground() {
        return uploader.uploadNow().whenComplete((nothing, error) -> {
            if (error != null) {
                LOG.debug("An upload to free up space failed", error);
            }
        });
    }

    /**
     * Whether appends to any lane are, or soon will be, rejected with THROTTLED because uploads lag. Callers should pause the streams that
     * use that lane ({@link StreamLog#isOverloaded()}).
     */
    public boolean isOverloaded() {
        return backpressure.isOverloaded();
    }

    /**
     * {@code listener} receives whether any lane or stream is overloaded, whenever one changes or a stream leaves an overloaded lane. It must
     * return quickly.
     */
    public void addOverloadListener(Consumer<Boolean> listener) {
        backpressure.addListener(listener);
    }

    private void keepHouse() {
        backpressure.check();
        healing.forEach(LaneRepair::check);
        for (StreamTail tail : tails.all()) {
            if (tail.source() == null && tail.needsWal()) {
                dropIfNotNeeded(tail);
            }
        }
    }

    /**
     * Drops records that have no local owner if their stream was deleted, or if another broker has taken it over and either has all of them
     * or can read them where they are stored.
     */
    private void dropIfNotNeeded(StreamTail tail) {
        long streamId = tail.streamId();
        Optional<StreamState> known = parts.metadata().stream(streamId);
        boolean isStrangers = known.isPresent()
                && known.get().ownerId() != parts.brokerId()
                && lanes.all().stream().allMatch(lane -> tail.firstUncommittedLsn(lane.index()) == Long.MAX_VALUE);
        boolean isDiscarded = known.isPresent()
                && tail.isAllBefore(LeaderEras.firstValid(known.get().leaderEpoch()));
        if (known.isPresent()
                && !isStrangers
                && !isDiscarded
                && (known.get().endOffset() < tail.endOffset() || tail.hasParked())) {
            return;
        }
        String why = known.isEmpty()
                ? "was deleted"
                : isStrangers
                        ? "has another owner and no records in this broker's WALs"
                        : isDiscarded
                                ? "continued without the recovered records after an unclean election"
                                : "was committed up to offset " + tail.endOffset() + " by another broker";
        FreshetException reason = new FreshetException(
                ErrorKind.FENCED, "Stream " + streamId + " " + why + "; refresh the cluster metadata");
        LOG.debug("The recovered tail of stream {} is not needed: the stream {}", streamId, why);
        if (known.isEmpty() || isStrangers || (isDiscarded && known.get().ownerId() != parts.brokerId())) {
            tails.drop(tail, reason);
        } else {
            tails.dropUnclaimed(tail, reason);
        }
        uploader.trimWhenIdle();
    }

    /** The reason why each failed WAL lane currently rejects appends. Empty if all lanes are healthy. */
    public Map<String, FreshetException> failedLanes() {
        Map<String, FreshetException> failed = new TreeMap<>();
        for (WalLane lane : lanes.all()) {
            lane.failure().ifPresent(cause -> failed.put(lane.displayName(), cause));
        }
        return failed;
    }

    /** Reads committed segments of any stream through this broker's caches. The caller must not close it. */
    public SegmentReader segmentReader() {
        return parts.segmentReader();
    }

    /** A broker in {@code rack} reads the slots of a lane. Lasts for 30 seconds. */
    public void expectReaders(String laneName, String rack) {
        for (WalLane lane : lanes.all()) {
            if (lane.name().equals(laneName)) {
                lane.wal().expectReaders(rack);
            }
        }
    }

    /** Names of the WAL lanes that streams may use, the default first. */
    public List<String> laneNames() {
        return lanes.all().stream().map(WalLane::name).toList();
    }

    /**
     * Stops the storage: entries submitted to the WAL become durable or fail, uploads in progress are abandoned, and memory is released.
     * Uncommitted records are recovered from the WAL at the next start. Blocks until the lanes have stopped.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        housekeeping.cancel();
        healing.forEach(LaneRepair::close);
        sealed.close();
        copies.ifPresent(CheckpointCopies::close);
        reaper.close();
        sweeper.close();
        uploader.close();
        FreshetException reason = closedError();
        tails.all().forEach(tail -> tail.reject(reason));
        lanes.close(); // before the tails go: no trim may be computed without them
        for (StreamTail tail : tails.all()) {
            tails.drop(tail, reason);
        }
    }
}
