// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import io.freshet.metadata.state.ClusterState.FrozenState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the segments of the mirror with a snapshot, during one leader epoch. Used by the metadata thread.
 *
 * <p>Deleting a segment frees its key, and a leader that is delayed could then write under it. Two rules make that harmless.
 * Segments are deleted only below a snapshot that this leader wrote, so everything that an older leader can still write is below
 * the snapshot, where no reader looks. They are deleted only after this node has proven that it was still the leader when the
 * segment after the snapshot existed, so a newer leader starts after that segment. Fences are never deleted.
 */
final class MirrorCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorCompaction.class);
    /** A large snapshot is replaced when the segments have a quarter of its size, or are this many times too numerous. */
    private static final int MAX_SEGMENTS_FACTOR = 16;

    private final MirrorSettings settings;
    private final MirrorStore store;
    private final String clusterId;
    private final MirrorHost host;
    private final BooleanSupplier isClosed;
    /** The base offsets of this leader's segments, which are known not to be fences. */
    private final Set<Long> ownSegments = new HashSet<>();

    private long segmentCount;
    private long segmentBytes;
    private @Nullable LogEnd boundary;
    private @Nullable CompletableFuture<Void> writing;
    private @Nullable Written written;
    private long cleanedBelow;

    /** A complete snapshot in the bucket. */
    record Written(SnapshotRef ref, LogEnd end, long sizeBytes) {}

    MirrorCompaction(MirrorSettings settings, MirrorHost host, BooleanSupplier isClosed) {
        this.settings = settings;
        this.store = settings.session().store();
        this.clusterId = settings.session().clusterId();
        this.host = host;
        this.isClosed = isClosed;
    }

    /** Earlier leaders wrote this many segments after the current snapshot. */
    void found(long segments) {
        segmentCount = segments;
    }

    /** The end of the newest snapshot that was begun. */
    Optional<LogEnd> boundary() {
        return Optional.ofNullable(boundary);
    }

    /** The newest snapshot that was completed. */
    Optional<Written> written() {
        return Optional.ofNullable(written);
    }

    /** This leader has written a segment; the applied state is at {@code stateEnd}. */
    void onSegment(Header segment, long bytes, LogEnd stateEnd) {
        ownSegments.add(segment.baseOffset());
        segmentCount++;
        segmentBytes += bytes;
        Written newest = written;
        if (newest != null
                && segment.snapshot().equals(newest.ref())
                && segment.baseOffset() >= newest.end().offset()
                && cleanedBelow < newest.end().offset()) {
            cleanedBelow = newest.end().offset();
            deleteBelow(cleanedBelow);
        } else if (isSnapshotDue(newest) && (boundary == null || boundary.offset() <= segment.baseOffset())) {
            writeSnapshot(stateEnd, segment.writer());
        }
    }

    private boolean isSnapshotDue(@Nullable Written newest) {
        return segmentCount >= settings.segmentsPerSnapshot()
                && (newest == null
                        || segmentBytes >= newest.sizeBytes() / 4
                        || segmentCount >= (long) MAX_SEGMENTS_FACTOR * settings.segmentsPerSnapshot());
    }

    /** Writes the applied state, which is at {@code stateEnd}, unless a snapshot is in progress. Completes when either is done. */
    CompletableFuture<Void> writeSnapshot(LogEnd stateEnd, Uuid writer) {
        if (writing != null) {
            return writing;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        writing = done;
        boundary = stateEnd;
        segmentCount = 0;
        segmentBytes = 0;
        upload(writer)
                .whenComplete((sizeBytes, error) -> host.onMetadataThread(() -> {
                    writing = null;
                    if (error == null) {
                        written = new Written(new SnapshotRef(stateEnd.offset(), writer), stateEnd, sizeBytes);
                        done.complete(null);
                    } else {
                        LOG.debug("Failed to write a snapshot to the metadata mirror", error);
                        done.completeExceptionally(error);
                    }
                }));
        return done;
    }

    private CompletableFuture<Long> upload(Uuid writer) {
        FrozenState frozen = host.freeze();
        CompletableFuture<CompletableFuture<Long>> started = new CompletableFuture<>();
        boolean isAccepted = host.onSnapshotThread(() -> {
            try (frozen) {
                started.complete(new SnapshotUpload(settings, frozen, writer).run());
            } catch (RuntimeException e) {
                started.completeExceptionally(e);
            }
        });
        if (!isAccepted) {
            frozen.close();
            started.completeExceptionally(
                    new FreshetException(ErrorKind.UNAVAILABLE, "The snapshot thread is busy or has stopped"));
        }
        return started.thenCompose(upload -> upload);
    }

    private void deleteBelow(long offset) {
        Set<Long> own = Set.copyOf(ownSegments);
        ownSegments.removeIf(base -> base < offset);
        host.proveLeadership()
                .thenRun(() -> host.onMetadataThread(() -> {
                    if (isClosed.getAsBoolean()) {
                        return; // the proof is from a later epoch
                    }
                    obsolete(offset, own).thenCompose(store::delete).whenComplete((nothing, error) -> {
                        if (error != null) {
                            LOG.warn(
                                    "Failed to delete obsolete objects of the metadata mirror; retrying after the next snapshot: {}",
                                    FreshetException.of(error).getMessage());
                        }
                    });
                }));
    }

    private CompletableFuture<List<String>> obsolete(long offset, Set<Long> own) {
        return store.list(MirrorKeys.logPrefix(clusterId))
                .thenCompose(keys -> obsoleteSegments(keys, offset, own))
                .thenCombine(
                        store.list(MirrorKeys.snapshotPrefix(clusterId)),
                        (segments, snapshots) -> Stream.concat(
                                        segments.stream(),
                                        snapshots.stream()
                                                .filter(key -> MirrorKeys.isSnapshotBelow(clusterId, key, offset)))
                                .toList());
    }

    private CompletableFuture<List<String>> obsoleteSegments(List<String> keys, long offset, Set<Long> own) {
        List<String> obsolete = new ArrayList<>();
        CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
        for (String key : keys) {
            long base = MirrorKeys.baseOffset(key);
            if (base >= 0 && base < offset) {
                checked = checked.thenCompose(previous ->
                                own.contains(base) ? CompletableFuture.completedFuture(false) : isFence(key))
                        .thenAccept(isFence -> {
                            if (!isFence) {
                                obsolete.add(key);
                            }
                        });
            }
        }
        return checked.thenApply(all -> obsolete);
    }

    /** A damaged segment may be one. */
    private CompletableFuture<Boolean> isFence(String key) {
        return store.read(key)
                .thenApply(bytes -> MirrorObject.intactHeader(key, bytes)
                        .map(header -> header.kind() == Kind.FENCE)
                        .orElse(true));
    }
}
