// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One place that can hold slots of an express or replicated WAL, and what a takeover knows of its contents. Used by tasks only. */
public abstract class SlotPlace {
    protected static final int TRIES = 3;

    protected final WalState wal;
    protected final SlotFormat format;
    protected final LaneRetries retries;
    private final String name;
    private final NavigableMap<Long, Long> dataSizes = new TreeMap<>();
    private final AtomicLong listedPages = new AtomicLong();
    private volatile String problem = "no response yet";
    private boolean isSlow;

    /** An object under a slot's key that has been verified. */
    public record Copy(ByteBuffer bytes, SlotContent content) {}

    protected SlotPlace(String name, WalState wal, SlotFormat format, LaneRetries retries) {
        this.name = name;
        this.wal = wal;
        this.format = format;
        this.retries = retries;
    }

    /** Fails with MISSING if the place is known not to hold the WAL. */
    protected abstract CompletableFuture<Void> whenUsable();

    /** Adds the slots that it finds to {@link #dataSizes}. */
    protected abstract CompletableFuture<Void> listSlots(long fromSlot);

    protected abstract CompletableFuture<ByteBuffer> readBytes(long slot);

    /** The rank of the place for reads, lowest first. */
    protected int distance() {
        return Integer.MAX_VALUE;
    }

    protected static <T> CompletableFuture<T> unused() {
        return CompletableFuture.failedFuture(
                new FreshetException(ErrorKind.MISSING, "The WAL's owner did not use this store"));
    }

    public final CompletableFuture<Void> list(long fromSlot) {
        return noting(whenUsable().thenCompose(done -> listSlots(fromSlot)));
    }

    protected final void notePage(@Nullable Throwable error) {
        note(error);
        if (error == null) {
            listedPages.incrementAndGet();
        }
    }

    /** Grows while a listing makes progress. */
    final long listedPages() {
        return listedPages.get();
    }

    /** Reads data or a fence, listed or not. Fails with MISSING or CORRUPT if this place has no usable object. */
    public final CompletableFuture<Copy> read(long slot) {
        return noting(whenUsable()
                .thenCompose(done ->
                        retries.verified(TRIES, () -> readBytes(slot).thenApply(bytes -> verify(slot, bytes))))
                .whenComplete((copy, error) -> {
                    if (error == null && !copy.content().isFence()) {
                        dataSizes.put(slot, (long) copy.bytes().remaining());
                    } else if (error == null || isFinal(FreshetException.of(error))) {
                        dataSizes.remove(slot);
                    }
                }));
    }

    /** Whether a failure shows that the place has no usable copy, and not merely that it is unavailable. */
    public static boolean isFinal(FreshetException failure) {
        return failure.kind() == ErrorKind.MISSING || failure.kind() == ErrorKind.CORRUPT;
    }

    private Copy verify(long slot, ByteBuffer bytes) {
        return new Copy(
                bytes,
                format.read(slotKey(slot), bytes.duplicate(), slot, (lsn, stream, epoch, base, end, payload) -> {}));
    }

    protected final <T> CompletableFuture<T> noting(CompletableFuture<T> request) {
        return request.whenComplete((result, error) -> note(error));
    }

    private void note(@Nullable Throwable error) {
        problem = error == null
                ? "available"
                : String.valueOf(FreshetException.of(error).getMessage());
    }

    protected final SlotKey slotKey(long slot) {
        return new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot);
    }

    /** The slots that are known to hold data, and their sizes. */
    public final NavigableMap<Long, Long> dataSizes() {
        return dataSizes;
    }

    final void markSlow() {
        isSlow = true;
    }

    final boolean isSlow() {
        return isSlow;
    }

    /** The place and the outcome of its last request. */
    @Override
    public final String toString() {
        return name + " (" + problem + ")";
    }
}
