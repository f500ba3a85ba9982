// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.tail;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether a stream takes appends, from which owner, and why not: opening, closing, failed lanes. Changed only under the lock of
 * its {@link StreamTail}; the volatile fields may be read by any thread.
 */
final class TailAccess {
    private final long streamId;
    private volatile int leaderEpoch = -1;
    private volatile SegmentCheckpoint.@Nullable Source source;
    private volatile @Nullable FreshetException rejection;
    private boolean closed;
    private boolean isClaimed;
    private long openings;
    /** Set if it is unknown whether a lane holds the stream's last entries, until the lane is recovered or empty. */
    private @Nullable FreshetException laneFailure;

    private @Nullable WalLane failedLane;

    TailAccess(long streamId) {
        this.streamId = streamId;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    SegmentCheckpoint.@Nullable Source source() {
        return source;
    }

    Optional<FreshetException> rejection() {
        return Optional.ofNullable(rejection);
    }

    boolean isClaimed() {
        return isClaimed;
    }

    /** The number of this opening; a later one takes the stream from it. */
    long suspend() {
        isClaimed = true;
        closed = false;
        stop(new FreshetException(
                ErrorKind.UNAVAILABLE, "Stream " + streamId + " is being opened; retry when that has completed"));
        return ++openings;
    }

    /** No opening that has begun may come to its end. */
    void endOpenings() {
        openings++;
    }

    boolean isLatest(long opening) {
        return opening == openings;
    }

    /** Fails with FENCED if another opening has begun since, or the tail was dropped. */
    void requireOpening(long opening) {
        if (!isLatest(opening)) {
            throw new FreshetException(
                    ErrorKind.FENCED, "Stream " + streamId + " has been reopened; use the latest handle");
        }
    }

    void activate(int newLeaderEpoch, SegmentCheckpoint.Source newSource) {
        leaderEpoch = newLeaderEpoch;
        rejection = laneFailure;
        source = newSource;
    }

    /** Records of this epoch were found in the WAL. */
    void recovered(int epoch) {
        leaderEpoch = epoch;
    }

    void laneFailed(WalLane lane, FreshetException reason) {
        laneFailure = reason;
        failedLane = lane;
    }

    void laneRenewed(WalLane lane) {
        FreshetException failure = laneFailure;
        if (failure == null || !lane.equals(failedLane)) {
            return;
        }
        laneFailure = null;
        failedLane = null;
        if (source != null && failure.equals(rejection)) {
            rejection = null;
        }
    }

    void close() {
        closed = true;
        reject(new FreshetException(
                ErrorKind.FENCED, "Stream " + streamId + " was closed by its owner; refresh the leader metadata"));
    }

    /** Whether the owner has left and no lane can hold entries with an unknown outcome. */
    boolean isOver() {
        return closed && laneFailure == null;
    }

    void reject(FreshetException reason) {
        FreshetException present = rejection;
        if (present == null || present.kind() != ErrorKind.FENCED) {
            rejection = reason;
        }
    }

    /** Nothing is sealed any more with the owner's state. */
    void forgetSource() {
        source = null;
    }

    /** Rejects appends, overriding any earlier reason, and stops sealing segments. */
    void stop(FreshetException reason) {
        rejection = reason;
        source = null;
    }

    /** Throws FENCED for another owner's epoch, or the rejection reason if there is one. */
    void check(int epoch) {
        if (epoch != leaderEpoch) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Stream " + streamId + " is open with leader epoch " + leaderEpoch + ", no longer " + epoch
                            + "; refresh the leader metadata");
        }
        FreshetException reason = rejection;
        if (reason != null) {
            throw new FreshetException(
                    reason.kind(), "Stream " + streamId + " does not accept appends: " + reason.getMessage(), reason);
        }
    }
}
