// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.UploadTarget;
import io.freshet.storage.format.EncodedObject;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.tail.StreamTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The upload of one object: {@link #put()} encodes and writes it, and {@link #commit} adds it to the manifests. Both are retried until they
 * succeed, under the same id while the object is recent, so a lost response is harmless. Used by one round, whose steps are sequential.
 */
final class ObjectUpload {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectUpload.class);

    private final UploadParts parts;
    private final UploadRetries retries;
    private final ObjectIds ids;
    private final UploadMeters meters;
    private final Supplier<UploadTarget.Waiter> waiter;
    private List<SegmentRun> runs;
    private Optional<ObjectCommit> commit = Optional.empty();
    private volatile long lastPutNanos;
    private volatile CompletableFuture<?> released = CompletableFuture.completedFuture(null);

    ObjectUpload(
            UploadParts parts,
            UploadRetries retries,
            ObjectIds ids,
            UploadMeters meters,
            Supplier<UploadTarget.Waiter> waiter,
            List<SegmentRun> runs) {
        this.waiter = waiter;
        this.parts = parts;
        this.retries = retries;
        this.ids = ids;
        this.meters = meters;
        this.runs = runs;
    }

    /** Completes when the object is durable in the store. */
    CompletableFuture<Void> put() {
        return ids.next().thenComposeAsync(this::encodeAndPut, parts.storage().executor());
    }

    /** Called when all steps have ended. Releases the batches once no overdue put reads them. */
    void release() {
        boolean isOverdue = !released.isDone();
        released.whenComplete((nothing, error) -> {
            runs.forEach(run -> run.run().release());
            if (isOverdue) {
                // The slabs of batches that were evicted meanwhile are idle now, and count against the budget again.
                parts.memory().evictOverBudget();
            }
        });
    }

    private CompletableFuture<Void> encodeAndPut(long objectId) {
        Optional<EncodedObject> encoded = prepare(objectId);
        if (encoded.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        EncodedObject object = encoded.get();
        return retries.untilDone("put object " + ObjectKeys.dataKey(objectId), error -> false, () -> putOnce(object))
                .thenRun(() -> {
                    meters.objects.increment();
                    meters.bytes.increment(object.sizeBytes());
                });
    }

    private CompletableFuture<Void> putOnce(EncodedObject object) {
        long beganNanos = parts.storage().clock().nanoTime();
        UploadTarget.Put put = parts.target().put(object.objectId(), object.body(), waiter);
        released = CompletableFuture.allOf(released, put.released());
        return put.durable().thenRun(() -> lastPutNanos = beganNanos);
    }

    /**
     * If a commit has waited too long for the quorum, the object is rewritten under a new id, because a sweeper may already be deleting the
     * old one as an orphan.
     */
    private CompletableFuture<Set<Long>> commitOnce() {
        long ageNanos = parts.storage().clock().nanoTime() - lastPutNanos;
        boolean isFresh = ageNanos < parts.config().orphanGraceMs() * 1_000_000L / 2;
        CompletableFuture<Void> written = isFresh
                ? CompletableFuture.completedFuture(null)
                : ids.next().thenComposeAsync(this::putAgain, parts.storage().executor());
        return written.thenCompose(nothing -> commit.isEmpty()
                ? CompletableFuture.completedFuture(Set.of())
                : parts.storage().metadata().commitObject(commit.get()));
    }

    private CompletableFuture<Void> putAgain(long objectId) {
        Optional<EncodedObject> encoded = prepare(objectId);
        return encoded.isEmpty() ? CompletableFuture.completedFuture(null) : putOnce(encoded.get());
    }

    /** Encodes the object and its commit under {@code objectId}; empty if no valid data remains. */
    private Optional<EncodedObject> prepare(long objectId) {
        Optional<EncodedObject> encoded = encode(objectId);
        runs.forEach(run -> run.announce(objectId));
        commit = encoded.map(object -> new ObjectCommit(
                objectId,
                object.sizeBytes(),
                parts.storage().brokerId(),
                parts.storage().brokerEpoch(),
                segmentCommits(object)));
        return encoded;
    }

    private List<SegmentCommit> segmentCommits(EncodedObject object) {
        List<SegmentCommit> commits = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            StreamSegment segment = object.segments().get(i);
            if (segment.streamId() != runs.get(i).tail().streamId()) {
                throw new IllegalStateException("Encoded " + segment + " where stream "
                        + runs.get(i).tail().streamId() + " was expected");
            }
            commits.add(new SegmentCommit(segment, runs.get(i).leaderEpoch()));
        }
        return commits;
    }

    private Optional<EncodedObject> encode(long objectId) {
        try {
            return Optional.of(encodeAll(objectId, runs));
        } catch (FreshetException e) {
            LOG.error("Failed to encode object {}; searching for the stream to exclude", objectId, e);
        }
        List<SegmentRun> intact = new ArrayList<>();
        for (SegmentRun run : runs) {
            try {
                encodeAll(objectId, List.of(run));
                intact.add(run);
            } catch (FreshetException e) {
                run.run().release();
                run.tail()
                        .stopUploads(new FreshetException(
                                ErrorKind.CORRUPT,
                                "In-memory batches of stream " + run.tail().streamId()
                                        + " are corrupt; the stream is stopped and its data remains in the WAL: "
                                        + e.getMessage(),
                                e));
                LOG.error(
                        "Stopped stream {} and excluded it from uploads",
                        run.tail().streamId(),
                        e);
            }
        }
        runs = intact;
        return intact.isEmpty() ? Optional.empty() : Optional.of(encodeAll(objectId, intact));
    }

    private EncodedObject encodeAll(long objectId, List<SegmentRun> contents) {
        ObjectEncoder encoder = new ObjectEncoder(
                        objectId, parts.storage().brokerId(), parts.config().blockTargetBytes())
                .allowPages(parts.storage().metadata().allowsPagedIndexes());
        for (SegmentRun run : contents) {
            encoder.add(run.content());
        }
        return encoder.finish();
    }

    /** Completes when the quorum has responded and the tails are updated. Fails with FENCED if this broker's registration is stale. */
    CompletableFuture<Void> commit() {
        if (commit.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return retries.untilDone(
                        "commit object " + commit.get().objectId(),
                        error -> error.kind() == ErrorKind.FENCED,
                        this::commitOnce)
                .thenComposeAsync(this::acknowledged, parts.storage().executor());
    }

    /** A tail learns of the commit when its appends are durable, which they already are unless a lane has an outage. */
    private CompletableFuture<Void> acknowledged(Set<Long> rejected) {
        List<SegmentRun> accepted = runs.stream()
                .filter(run -> !rejected.contains(run.tail().streamId()) || wasCommittedBefore(run))
                .toList();
        if (!WaitingAppends.existIn(accepted)) {
            committed(rejected);
            return CompletableFuture.completedFuture(null);
        }
        // No WAL has these appends, so a restored quorum finds them only through the commit.
        // A broker that stages objects relies on the nodes' disks anyway.
        StreamMetadata metadata = parts.storage().metadata();
        return retries.untilDone(
                        "wait for the metadata mirror",
                        error -> false,
                        parts.target().survivesOutages() ? metadata::mirroredBriefly : metadata::mirrored)
                .thenComposeAsync(
                        mirrored -> WaitingAppends.acknowledge(
                                accepted, parts.storage().scheduler()),
                        parts.storage().executor())
                .thenRunAsync(() -> committed(rejected), parts.storage().executor());
    }

    private boolean wasCommittedBefore(SegmentRun run) {
        return parts.storage().metadata().stream(run.tail().streamId())
                .filter(state -> state.leaderEpoch() == run.leaderEpoch()
                        && state.endOffset() >= run.run().endOffset())
                .isPresent();
    }

    private void committed(Set<Long> rejected) {
        for (SegmentRun run : runs) {
            if (rejected.contains(run.tail().streamId())) {
                meters.rejectedSegments.increment();
                rejected(run);
            } else {
                meters.segments.increment();
                run.tail().committed(run.run().endOffset());
                parts.tails().removeIfDrained(run.tail());
            }
        }
        parts.memory().evictOverBudget();
    }

    private void rejected(SegmentRun run) {
        StreamTail tail = run.tail();
        Optional<StreamState> known = parts.storage().metadata().stream(tail.streamId());
        if (known.isEmpty()) {
            LOG.info("Stream {} was deleted; dropping its tail", tail.streamId());
            parts.tails().drop(tail, fenced(tail, "it was deleted"));
            return;
        }
        StreamState state = known.get();
        if (state.leaderEpoch() == run.leaderEpoch()
                && state.endOffset() >= run.run().endOffset()) {
            tail.committed(run.run().endOffset());
            return;
        }
        if (state.ownerId() == parts.storage().brokerId()) {
            LOG.warn(
                    "Segment [{}, {}) of stream {} with leader epoch {} was rejected because the metadata"
                            + " quorum has {}; its tail is kept until the stream is reopened",
                    run.run().startOffset(),
                    run.run().endOffset(),
                    tail.streamId(),
                    run.leaderEpoch(),
                    state);
            tail.stopUploads(fenced(tail, "the metadata quorum has " + state));
            return;
        }
        LOG.warn(
                "Stream {} with leader epoch {} moved to another owner (the metadata quorum has {});"
                        + " dropping its tail [{}, {})",
                tail.streamId(),
                run.leaderEpoch(),
                state,
                run.run().startOffset(),
                tail.endOffset());
        parts.tails().drop(tail, fenced(tail, "the metadata quorum has " + state));
    }

    private static FreshetException fenced(StreamTail tail, String why) {
        return new FreshetException(
                ErrorKind.FENCED,
                "Stream " + tail.streamId() + " is no longer owned by this broker: " + why + "; reload its state");
    }

    /** Called when the round is abandoned. Its streams reject appends until they are reopened, and their bytes stay in the WAL. */
    void stop(FreshetException cause) {
        runs.forEach(run -> run.tail().stopUploads(cause));
    }
}
