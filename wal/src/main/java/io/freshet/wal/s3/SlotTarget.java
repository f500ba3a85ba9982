// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.replica.ReplicaSlots;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One store to which a lane writes its slots, and whether the lane can rely on it. Used by the lane only. */
final class SlotTarget {
    /** The value of {@link #admission()} while copies in this store do not count. */
    static final int NOT_ADMITTED = 0;

    private static final int MAX_BACKLOG_SLOTS = 16;
    /** Enough for a voter to catch up after a garbage collection. */
    private static final int MAX_REPLICA_BACKLOG_SLOTS = 1024;

    private static final long MAX_BACKLOG_BYTES = 16L << 20;

    /** PUTs that share too little bandwidth time out together, so fewer of them are retried at a time. */
    private static final long MAX_RETRY_BYTES = 8L << 20;

    private final @Nullable ObjectStore store;
    private final @Nullable SlotDeletions deletions;
    private final PutLatency latency = new PutLatency();
    private @Nullable ReplicaSlots replica;
    private long confirmedEnd;
    private int admissions;
    private boolean isAdmitted;
    private int backlogSlots;
    private long backlogBytes;
    private long retryBytes;
    private @Nullable FreshetException putFailure;

    /** A replica, which deletes trimmed slots without a request. */
    SlotTarget(ReplicaSlots replica) {
        this.replica = replica;
        this.store = null;
        this.deletions = null;
    }

    SlotTarget(ObjectStore store, SlotDeletions deletions) {
        this.store = store;
        this.deletions = deletions;
    }

    ObjectStore store() {
        return Objects.requireNonNull(store);
    }

    Optional<SlotDeletions> deletions() {
        return Optional.ofNullable(deletions);
    }

    /** Null for an object store. */
    @Nullable
    ReplicaSlots replica() {
        return replica;
    }

    /** Called while the store is not admitted. */
    void moveTo(ReplicaSlots other) {
        replica = other;
    }

    void confirmed(long slot) {
        confirmedEnd = Math.max(confirmedEnd, slot + 1);
    }

    /** No copy in this store has counted for a slot from here on. */
    long confirmedEnd() {
        return confirmedEnd;
    }

    PutLatency latency() {
        return latency;
    }

    /** Copies that are put from now on count. */
    void admit() {
        admissions++;
        isAdmitted = true;
    }

    /** The store has lost its contents: no copy that was put so far counts. */
    void revoke() {
        isAdmitted = false;
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    /** Changes whenever earlier copies stop counting. */
    int admission() {
        return isAdmitted ? admissions : NOT_ADMITTED;
    }

    /** Accounts for requests that still hold the payloads of slots that the other stores have made durable. */
    void addBacklog(int slots, long bytes) {
        backlogSlots += slots;
        backlogBytes += bytes;
    }

    boolean isBacklogged() {
        return backlogSlots >= (replica == null ? MAX_BACKLOG_SLOTS : MAX_REPLICA_BACKLOG_SLOTS)
                || backlogBytes >= MAX_BACKLOG_BYTES;
    }

    /** Accounts for retried puts that are in flight. */
    void addRetry(long bytes) {
        retryBytes += bytes;
    }

    boolean mayRetry(long bytes) {
        return retryBytes == 0 || retryBytes + bytes <= MAX_RETRY_BYTES;
    }

    /** @param failure null if the put succeeded */
    void putEnded(@Nullable FreshetException failure) {
        putFailure = failure;
    }

    /** Why the last put failed, if it did. */
    @Nullable
    FreshetException putFailure() {
        return putFailure;
    }
}
