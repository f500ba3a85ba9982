// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The metadata quorum interface used by storage. Reads are local and cheap (the follower's copy) and see every command whose future this
 * process has seen complete. Commands complete when committed and applied locally; they fail with FENCED for an old epoch, UNAVAILABLE when
 * no leader responds, INDETERMINATE when the outcome is unknown (safe to retry, because commands are idempotent by object id).
 */
public interface StreamMetadata {
    /** What the quorum knows of the stream; empty if it does not exist (any more). */
    Optional<StreamState> stream(long streamId);

    /** Whether the stream belongs to a deleted topic that can be undeleted. */
    default boolean isKept(long streamId) {
        return false;
    }

    /** What the stream is called in messages: its partition, where that is known. */
    default String nameOf(long streamId) {
        return "Stream " + streamId;
    }

    /** Reports an object that could not be read. It may only have been replaced meanwhile. Does not block. */
    default void reportUnreadable(long objectId) {}

    /** Whether all nodes can read objects with {@link StateBlock}s. */
    default boolean allowsStateBlocks() {
        return false;
    }

    /** Whether all nodes can read objects with a paged index. */
    default boolean allowsPagedIndexes() {
        return false;
    }

    /** Whether the stream belongs to a coordinator's topic. */
    default boolean isInternal(long streamId) {
        return false;
    }

    /** Up to {@code limit} segments in offset order, from the one that holds {@code offset} (or the first after it) on. */
    List<StreamSegment> segments(long streamId, long offset, int limit);

    /** The totals of a stream's manifest; {@link ManifestSummary#EMPTY} if the stream does not exist. */
    ManifestSummary summary(long streamId);

    /** The first segment that ends after {@code offset} and has a timestamp of at least {@code timestampMs}. A binary search. */
    Optional<StreamSegment> firstSegmentSince(long streamId, long offset, long timestampMs);

    /** The maximum timestamp of the segments that are entirely within {@code [fromOffset, endOffset)}; −1 if none. A binary search. */
    long maxTimestampMs(long streamId, long fromOffset, long endOffset);

    /** Reserves {@code count} object ids that are never allocated again. */
    CompletableFuture<IdRange> reserveObjectIds(int count);

    /**
     * Adds the segments to their manifests. Completes with the ids of the streams whose segment was rejected because the stream no longer
     * exists or has a different leader epoch. All other segments are committed.
     */
    CompletableFuture<Set<Long>> commitObject(ObjectCommit commit);

    /** Moves a stream's start offset up; objects left without live segments become retired. */
    CompletableFuture<Void> trimStream(long streamId, int leaderEpoch, long newStartOffset);

    /** Up to {@code limit} retired objects, oldest first. */
    List<RetiredObject> retiredObjects(int limit);

    /**
     * The same where this copy of the metadata may not have them: then the quorum's leader is asked.
     */
    default CompletableFuture<List<RetiredObject>> oldestRetired(int limit) {
        return CompletableFuture.completedFuture(retiredObjects(limit));
    }

    /** These retired objects are gone from the store; forget them. */
    CompletableFuture<Void> forgetObjects(List<Long> objectIds);

    /**
     * Whether this broker deletes retired objects and lists the store for orphans on behalf of the cluster. It is safe for several brokers
     * to do so at once.
     */
    default boolean isReclaimer(int brokerId) {
        return true;
    }

    /** Whether the object is committed (named by a manifest) or retired: known to the quorum. */
    boolean isObjectKnown(long objectId);

    /**
     * Returns the objects that are unknown to the quorum. Queries the quorum leader if the local metadata does not have all objects. After
     * a failure, nothing may be assumed about any of them.
     */
    default CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds) {
        return CompletableFuture.completedFuture(
                objectIds.stream().filter(id -> !isObjectKnown(id)).collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Completes when reads here see everything that the quorum had committed before this call. Needed before something that
     * cannot be undone is done because the quorum does not know a thing: this copy may be behind by any time. The quorum must have
     * committed something for it: a node that leads no more does not know that it is behind.
     */
    CompletableFuture<Void> catchUp();

    /** Completes when the metadata mirror contains the commands that have completed here, or is off or stalled. */
    default CompletableFuture<Void> mirrored() {
        return CompletableFuture.completedFuture(null);
    }

    /** As {@link #mirrored}, but does not wait for a slow object store. */
    default CompletableFuture<Void> mirroredBriefly() {
        return mirrored();
    }
}
