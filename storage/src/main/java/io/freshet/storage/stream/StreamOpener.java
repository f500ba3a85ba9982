// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StreamLog;
import io.freshet.storage.recovery.DiscardedRecords;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.StreamTails.Opening;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Opens streams: takes over the tail that recovery or a former ownership left in this process, adds what sealed WALs hold and no
 * object does, and reads the owner's state through {@link TrimCheckpoints}. Safe for use by many threads; one stream is opened by one at a time.
 */
public final class StreamOpener {
    private final StreamParts parts;

    public StreamOpener(StreamParts parts) {
        this.parts = parts;
    }

    /** As {@link io.freshet.storage.StreamStorage#open(long, int, SegmentCheckpoint.Source)}. */
    public CompletableFuture<StreamLog> open(long streamId, int leaderEpoch, SegmentCheckpoint.Source source) {
        Optional<FreshetException> rejection = rejection(parts.metadata().stream(streamId), streamId, leaderEpoch);
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        StreamTail present = parts.tails().get(streamId);
        if (present != null && present.leaderEpoch() > leaderEpoch) {
            return CompletableFuture.failedFuture(fenced(streamId, leaderEpoch, present.leaderEpoch()));
        }
        if (present == null) {
            return load(streamId, leaderEpoch, source);
        }
        present.suspend();
        return parts.uploader().settled().thenCompose(nothing -> load(streamId, leaderEpoch, source));
    }

    private CompletableFuture<StreamLog> load(long streamId, int leaderEpoch, SegmentCheckpoint.Source source) {
        return ManifestRetry.whileMissing(() -> loadOnce(streamId, leaderEpoch, source));
    }

    private CompletableFuture<StreamLog> loadOnce(long streamId, int leaderEpoch, SegmentCheckpoint.Source source) {
        Optional<StreamState> known = parts.metadata().stream(streamId);
        Optional<FreshetException> rejection = rejection(known, streamId, leaderEpoch);
        if (rejection.isPresent() || known.isEmpty()) {
            return CompletableFuture.failedFuture(rejection.orElseThrow());
        }
        StreamState state = known.get();
        Opening opening = suspendedTail(state);
        StreamTail tail = opening.tail();
        tail.trimmed(state.startOffset());
        long openedEnd = tail.committedEndOffset();
        return ManifestRetry.whileMissing(() -> checkpoint(streamId, openedEnd)).thenCompose(checkpoint -> {
            DiscardedRecords discarded = DiscardedRecords.under(state, checkpoint);
            if (tail.hasUncommittedBefore(discarded.newestCommitted(), false)) {
                opening.require();
                forget(tail, state);
                return loadOnce(streamId, leaderEpoch, source);
            }
            boolean isExposed = parts.sealed().mayHaveOneCopy(state);
            return parts.sealed().fill(state, discarded, opening).thenApply(filled -> {
                StreamLog log = activated(leaderEpoch, source, opening, openedEnd, checkpoint);
                if (isExposed) {
                    parts.uploader().uploadSoon();
                }
                return log;
            });
        });
    }

    private CompletableFuture<Optional<SegmentCheckpoint>> checkpoint(long streamId, long endOffset) {
        CompletableFuture<Optional<SegmentCheckpoint>> stored =
                parts.checkpoints().load(streamId, endOffset);
        return parts.copies()
                .map(copies -> copies.orCopy(streamId, endOffset, stored))
                .orElse(stored);
    }

    private StreamLog activated(
            int leaderEpoch,
            SegmentCheckpoint.Source source,
            Opening opening,
            long openedEnd,
            Optional<SegmentCheckpoint> checkpoint) {
        StreamTail tail = opening.tail();
        long root = Math.min(openedEnd, checkpoint.map(StateChains::rootOf).orElse(openedEnd));
        StateChains chains = new StateChains(source, tail, parts.metadata(), root);
        parts.copies()
                .ifPresentOrElse(
                        copies -> copies.activate(opening, leaderEpoch, chains, checkpoint),
                        () -> tail.activate(opening.number(), leaderEpoch, chains));
        long waiting = tail.uncommittedPayloadBytes();
        if (waiting > 0) {
            parts.uploader().pending(waiting);
            parts.backpressure().check();
        }
        return new OpenStream(parts, opening, leaderEpoch, chains, openedEnd, checkpoint);
    }

    /** The tail in this process, brought up to what the quorum has committed, or a new one. */
    private Opening suspendedTail(StreamState state) {
        StreamTail present = parts.tails().get(state.streamId());
        if (present != null
                && (present.endOffset() < state.endOffset()
                        || present.hasUncommittedBefore(LeaderEras.firstValid(state.leaderEpoch()), true))) {
            forget(present, state);
        }
        Opening opening = parts.tails().suspendForOpen(emptyTail(state));
        opening.tail().committed(state.endOffset());
        return opening;
    }

    /** The log went on elsewhere without what is in this tail; what sealed WALs hold of it is read again. */
    private void forget(StreamTail tail, StreamState state) {
        parts.tails()
                .replace(tail, emptyTail(state), fenced(state.streamId(), tail.leaderEpoch(), state.leaderEpoch()));
    }

    private StreamTail emptyTail(StreamState state) {
        return new StreamTail(state.streamId(), state.startOffset(), state.endOffset(), parts.memory());
    }

    private static Optional<FreshetException> rejection(Optional<StreamState> known, long streamId, int leaderEpoch) {
        if (known.isEmpty()) {
            return Optional.of(new FreshetException(
                    ErrorKind.FENCED,
                    "Stream " + streamId + " does not exist or was deleted; refresh the cluster metadata"));
        }
        int present = known.get().leaderEpoch();
        return present > leaderEpoch ? Optional.of(fenced(streamId, leaderEpoch, present)) : Optional.empty();
    }

    private static FreshetException fenced(long streamId, int leaderEpoch, int present) {
        return new FreshetException(
                ErrorKind.FENCED,
                "Stream " + streamId + " cannot be opened with leader epoch " + leaderEpoch + ": " + present
                        + " is newer; reload its state");
    }
}
