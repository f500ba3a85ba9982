// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.freshet.common.buffer.BackingMemory;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.net.PooledBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The budget for the memory that responses keep alive until they are sent. See protocol/design/response-memory.md. Thread-safe.
 */
public final class ResponseMemory {

    /** A response of this size is always allowed, because a socket buffer accepts it at once. */
    public static final int SMALL_BYTES = 16 << 10;

    /** Smaller responses would use only a part of each block that they load. */
    private static final int MIN_SHARE_BYTES = 1 << 20;

    /** The last quarter of the budget is not for batches above this size, because their responses cannot shrink. */
    private static final int LARGE_BYTES = 2 * MIN_SHARE_BYTES;

    /** The heap of the buffer objects that one slice needs until it is sent. */
    static final int HANDLE_BYTES = 384;

    /** From this number of slices, copying is cheaper than their handles if they are tiny. */
    private static final int MANY_SLICES = 16;

    /**
     * @param totalBytes all memory of responses
     * @param sharedBytes the part of it that belongs to caches or requests, with the handles of its slices
     */
    public record Limits(long totalBytes, long sharedBytes) {
        /** Three quarters of the block cache remain for loads, whatever the clients do. */
        public static Limits forThisProcess(long blockCacheBytes) {
            long heapBytes = Runtime.getRuntime().maxMemory();
            long totalBytes = Math.min(KafkaServerConfig.Limits.directMemoryBytes() / 8, heapBytes / 3);
            return new Limits(totalBytes, Math.min(totalBytes / 2, blockCacheBytes / 4));
        }
    }

    private static final Limits UNLIMITED = new Limits(Long.MAX_VALUE, Long.MAX_VALUE);

    private final Limits limits;
    private final AtomicLong ownedBytes = new AtomicLong();
    private final AtomicLong sharedBytes = new AtomicLong();
    private final AtomicLong expectedBytes = new AtomicLong();
    private final AtomicInteger activeAccounts = new AtomicInteger();

    public ResponseMemory(Limits limits) {
        this.limits = limits;
    }

    public long usedBytes() {
        return ownedBytes.get() + sharedBytes.get();
    }

    /** Positive while more than three quarters of the budget are used. */
    public long excessBytes() {
        return usedBytes() - limits.totalBytes / 4 * 3;
    }

    /** For a response that is not sent on a client's connection. It need not be closed, and returns all slices unchanged. */
    public static Account unlimited() {
        return new ResponseMemory(UNLIMITED).open();
    }

    public Account open() {
        return new Account();
    }

    /** The memory of one response. */
    public final class Account {
        private final List<BackingMemory> pinned = new ArrayList<>();
        private long owned;
        private long handles;
        private long expected;
        private long recordBytes;
        private boolean isActive;
        private boolean isClosed;
        private volatile boolean wasDenied;

        private Account() {}

        /** The current size limit of the response. Equally large responses together use less than half of the budget. */
        public synchronized int maxBytes() {
            long freeBytes = limits.totalBytes - usedBytes();
            long shareBytes = (freeBytes - expectedBytes.get() + recordBytes) / (activeAccounts.get() + 3);
            return (int) Math.min(
                    isScarce() ? MIN_SHARE_BYTES : Integer.MAX_VALUE,
                    Math.max(shareBytes, freeBytes > 0 ? MIN_SHARE_BYTES : SMALL_BYTES));
        }

        /** Whether a response that has records should be sent instead of waiting for more. */
        public boolean isScarce() {
            return excessBytes() > 0;
        }

        /** Whether a listing of this size may be sent now. Fetches alone never prevent that, and huge listings leave room for others. */
        public boolean admitsListing(int sizeBytes) {
            int budgets = sizeBytes <= MIN_SHARE_BYTES ? 3 : 2;
            return sizeBytes <= SMALL_BYTES || usedBytes() / budgets <= limits.totalBytes;
        }

        /** Whether {@link #keep} has discarded records. */
        public boolean wasDenied() {
            return wasDenied;
        }

        /** Adds a read in flight, which reduces the limits of other responses. A negative size removes it. */
        public synchronized void expect(int sizeBytes) {
            if (activate()) {
                expected += sizeBytes;
                expectedBytes.addAndGet(sizeBytes);
            }
        }

        /** Counts memory that is already allocated for the response. */
        public synchronized void charge(long sizeBytes) {
            if (activate()) {
                owned += sizeBytes;
                ownedBytes.addAndGet(sizeBytes);
            }
        }

        /**
         * Charges for records, and returns the slices for the response, which the caller owns: the same ones, a copy, or none if the
         * budget is exhausted.
         */
        public synchronized List<SharedBytes> keep(List<SharedBytes> ownedSlices, int sizeBytes) {
            if (limits.equals(UNLIMITED)) {
                return ownedSlices;
            }
            boolean hasRoom = sizeBytes > LARGE_BYTES ? !isScarce() : usedBytes() < limits.totalBytes;
            boolean fits = activate() && (hasRoom || recordBytes + sizeBytes <= SMALL_BYTES);
            boolean areTiny = ownedSlices.size() >= MANY_SLICES && sizeBytes / ownedSlices.size() < 2 * HANDLE_BYTES;
            List<SharedBytes> kept = ownedSlices;
            if (!fits || areTiny || !tryShare(ownedSlices)) {
                kept = fits ? copy(ownedSlices, sizeBytes) : List.of();
                ownedSlices.forEach(SharedBytes::release);
            }
            if (kept.isEmpty()) {
                wasDenied = true;
            } else {
                recordBytes += sizeBytes;
            }
            return kept;
        }

        private boolean tryShare(List<SharedBytes> slices) {
            int pinnedBefore = pinned.size();
            long handleBytes = (long) slices.size() * HANDLE_BYTES;
            long pinnedBytes = 0;
            long unsharedBytes = 0;
            for (SharedBytes slice : slices) {
                BackingMemory backing = slice.backing();
                if (backing == null) {
                    unsharedBytes += slice.sizeBytes();
                } else {
                    pinned.add(backing);
                    pinnedBytes += backing.pin();
                }
            }
            if (sharedBytes.addAndGet(pinnedBytes + handleBytes) > limits.sharedBytes) {
                unpinFrom(pinnedBefore, handleBytes);
                return false;
            }
            handles += handleBytes;
            charge(unsharedBytes);
            return true;
        }

        private void unpinFrom(int index, long handleBytes) {
            long freedBytes = handleBytes;
            while (pinned.size() > index) {
                freedBytes += pinned.remove(pinned.size() - 1).unpin();
            }
            sharedBytes.addAndGet(-freedBytes);
        }

        private List<SharedBytes> copy(List<SharedBytes> slices, int sizeBytes) {
            PooledBytes copy;
            try {
                copy = new PooledBytes(sizeBytes);
            } catch (OutOfMemoryError directMemoryIsFull) {
                return List.of();
            }
            charge((long) copy.allocatedBytes() + HANDLE_BYTES);
            ByteBuffer target = copy.view();
            slices.forEach(slice -> target.put(slice.view()));
            return List.of(copy);
        }

        private boolean activate() {
            if (!isActive && !isClosed) {
                isActive = true;
                activeAccounts.incrementAndGet();
            }
            return isActive;
        }

        /** Called when the response was sent or discarded. Repeated calls have no effect. */
        public synchronized void close() {
            isClosed = true;
            if (isActive) {
                isActive = false;
                activeAccounts.decrementAndGet();
                ownedBytes.addAndGet(-owned);
                expectedBytes.addAndGet(-expected);
                unpinFrom(0, handles);
            }
        }
    }
}
