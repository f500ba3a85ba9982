// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import io.micrometer.core.instrument.Counter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the mirror during one leader epoch, one request at a time. It writes only committed records, so a segment of a deposed
 * leader is as valid as one of its own: it continues after whatever it finds under the next key. A segment that cannot belong to
 * this log means that the cluster was restored elsewhere, and ends the node. Used by the metadata thread.
 */
final class MirrorWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorWriter.class);
    private static final int MAX_SEGMENT_BYTES = 8 << 20;
    private static final long FIRST_RETRY_DIVISOR = 50;
    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final int READS_OF_DAMAGED_SEGMENT = 3;
    private static final long NOT_BEHIND = Long.MIN_VALUE;
    private static final String NO_RESPONSE = "no response yet";

    private final MirrorSettings settings;
    private final MirrorSession session;
    private final MirrorStore store;
    private final MirrorHost host;
    private final MetadataLog log;
    private final MirrorBacklog backlog;
    private final int epoch;
    private final Clock clock;
    private final Counter segments;
    private final MirrorCompaction compaction;
    private final List<CompletableFuture<Void>> flushes = new ArrayList<>();

    /** Where the next segment begins; −1 until the mirror has been read. */
    private volatile long endOffset = -1;

    private volatile long behindSinceNs = NOT_BEHIND;
    private SnapshotRef snapshot = SnapshotRef.NONE;
    private long targetOffset;
    private long awaitedOffset;
    private String recordedVoters = "";
    private long votersCheckedAt = -1;

    /** The voters can change while they are being recorded, and no later commit may follow to reveal it. */
    private boolean mustRecheckVoters;

    private boolean mustReadVoters;
    private boolean mustRenew;
    private boolean isBusy;
    private boolean isClosed;
    private int failures;
    private long warnAfterMs;
    private String lastError = NO_RESPONSE;
    private @Nullable Cancellable retry;

    MirrorWriter(
            MirrorSettings settings,
            MirrorHost host,
            MetadataLog log,
            MirrorBacklog backlog,
            int epoch,
            Clock clock,
            Counter segments) {
        this.settings = settings;
        this.session = settings.session();
        this.store = session.store();
        this.host = host;
        this.log = log;
        this.backlog = backlog;
        this.epoch = epoch;
        this.clock = clock;
        this.segments = segments;
        this.compaction = new MirrorCompaction(settings, host, () -> isClosed);
        this.warnAfterMs = settings.stallAfterMs();
    }

    /** From any thread. */
    long endOffset() {
        return Math.max(0, endOffset);
    }

    /** For how long a write has been due without any progress. From any thread. */
    long delayMs() {
        long sinceNs = behindSinceNs;
        return sinceNs == NOT_BEHIND ? 0 : TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNs);
    }

    /** Whether nodes should stop waiting for the mirror: a backup that fails must not stop the cluster. */
    boolean isStalled() {
        return delayMs() >= settings.stallAfterMs();
    }

    /** The cause that the warning about a stall reports. */
    String lastError() {
        return lastError;
    }

    /** Every change below this offset is in the bucket. */
    long mirroredOffset() {
        return endOffset < backlog.startOffset() ? endOffset() : Math.max(endOffset, backlog.firstChangeOffset());
    }

    void writeUpTo(long offset) {
        targetOffset = Math.max(targetOffset, offset);
        advance();
    }

    /** As {@link #writeUpTo}, for a node that waits: the first one also cuts a retry backoff short. */
    void await(long offset) {
        Cancellable pending = retry;
        if (pending != null && awaitedOffset <= mirroredOffset()) {
            pending.cancel();
            retry = null;
        }
        awaitedOffset = Math.max(awaitedOffset, offset);
        writeUpTo(offset);
        warnIfStalled();
    }

    /** Completes {@code done} when everything is written, or an attempt has failed. */
    void flush(CompletableFuture<Void> done) {
        flushes.add(done);
        await(backlog.end().offset());
    }

    /** As {@link CommitPath#audit}. The recorded voters have no checksum, so only the leader can verify them. */
    long audit(boolean isDamaged) {
        mustRenew |= isDamaged;
        mustReadVoters = true;
        advance();
        return endOffset();
    }

    /** Starts the next request, if one is due. */
    void advance() {
        if (isBusy || isClosed || retry != null) {
            return;
        }
        mustRecheckVoters = mustRecheckVoters && areVotersDue();
        if (endOffset >= 0
                && !mustRecheckVoters
                && !mustReadVoters
                && !mustRenew
                && mirroredOffset() >= Math.min(targetOffset, backlog.end().offset())) {
            behindSinceNs = NOT_BEHIND;
            completeFlushes();
            return;
        }
        if (behindSinceNs == NOT_BEHIND) {
            behindSinceNs = clock.nanoTime();
        }
        if (endOffset < 0) {
            request(session::claim, this::onClaimed);
        } else if (mustRenew) {
            request(host::proveLeadership, proven -> renew());
        } else if (mustReadVoters) {
            request(() -> MirrorVoters.read(store, session.clusterId()), this::onVoters);
        } else if (areVotersDue()) {
            recordVoters();
        } else if (endOffset < backlog.startOffset()) {
            bridge();
        } else {
            writeSegment();
        }
    }

    private void onClaimed(boolean isClaimed) {
        if (isClaimed) {
            request(() -> MirrorReader.tail(store, session.clusterId()), this::onTail);
            return;
        }
        if (awaitedOffset == 0) {
            behindSinceNs = NOT_BEHIND; // a new cluster has no store until its first broker starts
        }
        onFailure("no broker of this cluster has used the store; check storage.uri of this node");
    }

    private void onTail(MirrorReader.Tail tail) {
        recordedVoters = tail.voters();
        compaction.found(tail.segmentsAfterSnapshot());
        tail.last().ifPresentOrElse(this::continueAfter, () -> endOffset = 0);
        if (endOffset < 0 || endOffset >= tail.lastBaseOffset()) {
            return;
        }
        if (tail.lastBaseOffset() < backlog.end().offset()) {
            endOffset = tail.lastBaseOffset(); // the next write finds the damaged segment
        } else {
            endOffset = -1;
            onFailure("its last segment is damaged, and begins after the end of this node's log");
        }
    }

    /** The proof of leadership has moved the log past the mirror, so an empty backlog calls for a {@link #bridge}. */
    private void renew() {
        mustRenew = false;
        backlog.restartAt(backlog.end());
        targetOffset = backlog.end().offset();
    }

    private void onVoters(String found) {
        recordedVoters = found;
        mustReadVoters = false;
        mustRecheckVoters = true;
    }

    private boolean areVotersDue() {
        return votersCheckedAt != backlog.end().offset()
                && (log.hasOtherVoters() || !recordedVoters.isEmpty())
                && !MirrorVoters.of(log).equals(recordedVoters);
    }

    private void recordVoters() {
        String voters = MirrorVoters.of(log);
        long offset = backlog.end().offset();
        request(() -> MirrorVoters.record(store, session.clusterId(), offset, voters), isCreated -> {
            votersCheckedAt = offset;
            mustRecheckVoters = true;
            recordedVoters = isCreated ? voters : recordedVoters;
            if (mirroredOffset() < targetOffset && endOffset >= backlog.startOffset()) {
                writeSegment(); // before further commits call for another check
            }
        });
    }

    /** The backlog does not reach back to the end of the mirror, so a snapshot stands in for the records. */
    private void bridge() {
        Optional<MirrorCompaction.Written> written =
                compaction.written().filter(found -> found.end().offset() > endOffset);
        if (written.isPresent()) {
            write(Kind.GAP, written.get().end(), List.of());
        } else {
            request(() -> compaction.writeSnapshot(backlog.end(), writerId()), nothing -> {});
        }
    }

    /** A segment never crosses the end of a snapshot of this writer, which makes the segments below it disposable. */
    private void writeSegment() {
        LogEnd end =
                compaction.boundary().filter(cut -> cut.offset() > endOffset).orElse(backlog.end());
        List<ByteBuffer> runs = new ArrayList<>();
        long bytes = 0;
        for (Batch<ApiMessageAndVersion> batch : backlog.changes()) {
            if (batch.baseOffset() >= end.offset()) {
                break;
            }
            runs.add(MirrorRecords.of(batch).encode());
            bytes += batch.sizeInBytes();
            if (bytes >= MAX_SEGMENT_BYTES) {
                end = LogEnd.of(batch);
            }
        }
        write(Kind.RECORDS, end, runs);
    }

    private void write(Kind kind, LogEnd end, List<ByteBuffer> runs) {
        SnapshotRef reliedOn = compaction
                .written()
                .map(MirrorCompaction.Written::ref)
                .filter(ref -> ref.endOffset() <= end.offset() && ref.endOffset() > snapshot.endOffset())
                .orElse(snapshot);
        Header header = new Header(kind, endOffset, end.offset(), end.epoch(), end.timestampMs(), writerId(), reliedOn);
        String key = MirrorKeys.segment(session.clusterId(), endOffset);
        long bytes = runs.stream().mapToLong(ByteBuffer::remaining).sum();
        request(() -> store.create(key, MirrorObject.encode(header, runs)), isCreated -> {
            if (isCreated) {
                onWritten(header, bytes);
            } else {
                request(
                        () -> store.read(key).thenApply(found -> MirrorObject.intactHeader(key, found)),
                        found -> found.ifPresentOrElse(this::onTaken, () -> onDamaged(key, header.baseOffset())));
            }
        });
    }

    private Uuid writerId() {
        return log.hasOtherVoters() ? Incarnations.ofQuorum(session.writer()) : session.writer();
    }

    private void onWritten(Header header, long bytes) {
        segments.increment();
        moveTo(header);
        compaction.onSegment(header, bytes, backlog.end());
    }

    /** Its end is unknown, so a gap segment begins one offset after its start. */
    private void onDamaged(String key, long baseOffset) {
        if (failures + 1 < READS_OF_DAMAGED_SEGMENT) {
            onFailure(key + " is damaged");
            return;
        }
        LOG.warn("The metadata mirror segment {} is damaged; a snapshot replaces it", key);
        endOffset = baseOffset + 1;
        mustRenew = true;
    }

    private void onTaken(Header found) {
        if (found.kind() == Kind.FENCE) {
            end(found);
        } else {
            continueAfter(found);
        }
    }

    /** A segment that is not a prefix of this log is from a newer leader or from another history; a commit distinguishes the two cases. */
    private void continueAfter(Header found) {
        boolean isOwn = Incarnations.ofQuorum(found.writer()).equals(Incarnations.ofQuorum(session.writer()));
        boolean isPrefix = found.endOffset() <= backlog.end().offset()
                && (isOwn || found.epoch() < epoch)
                && !log.contradicts(new OffsetAndEpoch(found.endOffset() - 1, found.epoch()));
        if (isPrefix) {
            moveTo(found);
        } else {
            request(host::proveLeadership, proven -> end(found));
        }
    }

    private void moveTo(Header last) {
        if (isStalled()) {
            LOG.info("The metadata mirror in {} is being written again", store.describe());
        }
        endOffset = last.endOffset();
        snapshot = last.snapshot();
        backlog.discardBelow(last.endOffset());
        behindSinceNs = NOT_BEHIND;
        warnAfterMs = settings.stallAfterMs();
        failures = 0;
        lastError = NO_RESPONSE;
    }

    private void end(Header found) {
        close();
        host.ended(new FreshetException(
                ErrorKind.FENCED,
                "Another process has taken over the metadata of cluster " + session.clusterId() + " in "
                        + store.describe()
                        + ": the mirror segment at offset " + found.baseOffset() + " (" + found.kind()
                        + ") does not belong to this node's log. The cluster was restored, or this node's directory is an old copy."
                        + " This node is shutting down; " + MetadataFormat.MOVE_ASIDE
                        + ", then run bin/freshet storage restore"));
    }

    private <T> void request(Supplier<CompletableFuture<T>> request, Consumer<T> onResponse) {
        isBusy = true;
        CompletableFuture.completedFuture(null)
                .thenCompose(nothing -> request.get())
                .whenComplete((response, error) -> host.onMetadataThread(() -> {
                    isBusy = false;
                    if (isClosed) {
                        return;
                    }
                    if (error == null) {
                        onResponse.accept(response);
                    } else {
                        onFailure(String.valueOf(FreshetException.of(error).getMessage()));
                    }
                    advance();
                }));
    }

    private void onFailure(String reason) {
        lastError = reason;
        LOG.debug("Failed to write the metadata mirror: {}", reason);
        warnIfStalled();
        completeFlushes();
        Backoff backoff = new Backoff(Math.max(1, settings.maxRetryMs() / FIRST_RETRY_DIVISOR), settings.maxRetryMs());
        retry = settings.scheduler()
                .schedule(
                        backoff.delayMs(++failures),
                        () -> host.onMetadataThread(() -> {
                            retry = null;
                            advance();
                        }));
    }

    private void warnIfStalled() {
        long delayMs = delayMs();
        if (delayMs >= warnAfterMs) {
            warnAfterMs = delayMs + WARNING_INTERVAL_MS;
            LOG.warn(
                    "The metadata mirror in {} has not been written for {} ms ({}). The cluster continues without it, but cannot"
                            + " be restored completely until it has caught up",
                    store.describe(),
                    delayMs,
                    lastError);
        }
    }

    private void completeFlushes() {
        flushes.forEach(done -> done.complete(null));
        flushes.clear();
    }

    void close() {
        isClosed = true;
        completeFlushes();
    }
}
