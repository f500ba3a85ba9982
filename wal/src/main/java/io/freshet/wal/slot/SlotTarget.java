// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.FreshetException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One store to which a lane writes its slots, and whether the lane can rely on it. Used by the lane only. */
public final class SlotTarget {
    /** The value of {@link #admission()} while copies in this store do not count. */
    static final int NOT_ADMITTED = 0;

    private static final long MAX_BACKLOG_BYTES = 16L << 20;

    /** PUTs that share too little bandwidth time out together, so fewer of them are retried at a time. */
    private static final long MAX_RETRY_BYTES = 8L << 20;

    private final PutLatency latency = new PutLatency();
    private SlotStore store;
    private volatile long confirmedEnd;
    private int admissions;
    private boolean isAdmitted;
    private int backlogSlots;
    private long backlogBytes;
    private long retryBytes;
    private @Nullable FreshetException putFailure;

    SlotTarget(SlotStore store, boolean isAdmitted) {
        this.store = store;
        if (isAdmitted) {
            admit(store);
        }
    }

    public SlotStore store() {
        return store;
    }

    Optional<SlotDeletions> deletions() {
        return store.deletions();
    }

    void confirmed(long slot) {
        confirmedEnd = Math.max(confirmedEnd, slot + 1);
    }

    /** No copy in this store has counted for a slot from here on. Any thread may call it. */
    public long confirmedEnd() {
        return confirmedEnd;
    }

    PutLatency latency() {
        return latency;
    }

    /** Copies that are put from now on count. */
    void admit(SlotStore admitted) {
        store = admitted;
        admissions++;
        isAdmitted = true;
    }

    /** The store has lost its contents: no copy that was put so far counts. */
    void revoke() {
        isAdmitted = false;
    }

    public boolean isAdmitted() {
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

    public boolean hasBacklog() {
        return backlogSlots > 0;
    }

    boolean isBacklogged() {
        return backlogSlots >= store.maxBacklogSlots() || backlogBytes >= MAX_BACKLOG_BYTES;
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
    public FreshetException putFailure() {
        return putFailure;
    }
}
