// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.TailRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes what all streams have that no earlier round took: asks each owner for its state, waits until everything up to that
 * state is durable, and takes the runs. One round at a time does this; the rounds' puts overlap. Runs on the upload executor.
 */
final class UploadRound {
    private static final Logger LOG = LoggerFactory.getLogger(UploadRound.class);

    private record Candidate(
            StreamTail tail,
            SegmentCheckpoint.Source source,
            int leaderEpoch,
            SegmentCheckpoint checkpoint,
            CompletableFuture<Boolean> durable) {
        /** Whether the state was requested from the stream's current owner. A stream whose appends failed has a different one. */
        boolean isPresent() {
            return source.equals(tail.source()) && leaderEpoch == tail.leaderEpoch();
        }
    }

    private final UploadParts parts;
    private final Runnable leftOver;
    private volatile List<Candidate> sealed = List.of();
    private volatile boolean takesWaiting;

    /** @param leftOver called for each stream that has data which this round could not take */
    UploadRound(UploadParts parts, Runnable leftOver) {
        this.parts = parts;
        this.leftOver = leftOver;
    }

    /** Completes with the runs of all streams that have new data. */
    CompletableFuture<List<SegmentRun>> takeRuns() {
        List<Candidate> candidates = new ArrayList<>();
        for (StreamTail tail : parts.tails().all()) {
            seal(tail).ifPresent(candidates::add);
        }
        sealed = candidates;
        skipOutages();
        CompletableFuture<?>[] waits =
                candidates.stream().map(Candidate::durable).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(waits)
                .thenApplyAsync(nothing -> take(candidates), parts.storage().executor());
    }

    /** Stops waiting for lanes that have an outage. Their appends are uploaded as they are, since the owners' states include them. */
    void skipOutages() {
        for (Candidate candidate : sealed) {
            if (!candidate.durable().isDone() && candidate.tail().waitsForOutage()) {
                takesWaiting = true;
                candidate.durable().complete(true);
            }
        }
    }

    private Optional<Candidate> seal(StreamTail tail) {
        SegmentCheckpoint.Source source = tail.source();
        long planned = tail.plannedEndOffset();
        if (source == null || tail.endOffset() <= planned) {
            return Optional.empty();
        }
        int leaderEpoch = tail.leaderEpoch();
        try {
            SegmentCheckpoint checkpoint = source.checkpoint();
            if (checkpoint.endOffset() <= planned) {
                leftOver.run();
                return Optional.empty();
            }
            return Optional.of(
                    new Candidate(tail, source, leaderEpoch, checkpoint, tail.whenDurable(checkpoint.endOffset())));
        } catch (RuntimeException e) {
            boolean isOpening = e instanceof FreshetException known && known.kind() == ErrorKind.UNAVAILABLE;
            if (!isOpening) {
                LOG.warn(
                        "Stream {} provided no state for sealing a segment; deferring it to the next upload",
                        tail.streamId(),
                        e);
            }
            leftOver.run();
            return Optional.empty();
        }
    }

    private List<SegmentRun> take(List<Candidate> candidates) {
        sealed = List.of();
        List<SegmentRun> runs = new ArrayList<>();
        for (Candidate candidate : candidates) {
            StreamTail tail = candidate.tail();
            if (!candidate.durable().getNow(false) || !candidate.isPresent()) {
                leftOver.run();
                continue;
            }
            Optional<TailRun> run = tail.plan(candidate.checkpoint().endOffset(), takesWaiting);
            if (run.isPresent()) {
                runs.add(new SegmentRun(tail, candidate.leaderEpoch(), run.get(), candidate.checkpoint()));
            } else {
                leftOver.run();
                LOG.warn(
                        "Stream {} has no run of appends that ends at offset {}, where its owner's state ends;"
                                + " deferring it to the next upload",
                        tail.streamId(),
                        candidate.checkpoint().endOffset());
            }
        }
        return runs;
    }

    /** Puts the objects one after the other's beginning; completes when all are durable. */
    static CompletableFuture<Void> putAll(List<ObjectUpload> objects) {
        return CompletableFuture.allOf(objects.stream().map(ObjectUpload::put).toArray(CompletableFuture[]::new));
    }

    /** Commits the objects concurrently: a stream has only one run in a round, so their order does not matter. */
    static CompletableFuture<Void> commitAll(List<ObjectUpload> objects) {
        return CompletableFuture.allOf(
                objects.stream().map(ObjectUpload::commit).toArray(CompletableFuture[]::new));
    }
}
