// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.WalEntry;
import io.freshet.wal.slot.SlotFormat.EncodedSlot;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-flight write of one slot to the lane's stores. The slot is written when a majority of them hold a {@link SlotCopy}. Used by the
 * lane only. A large slot is encoded, and its requests to buckets are built, on other threads of the lane's executor, because both read every byte.
 */
public final class SlotWrite {
    /** Callbacks from a slot to its lane, which run as tasks of the lane. */
    interface Listener {
        /** Enough stores hold the slot. */
        void written(SlotWrite slot);

        /** A store holds another process's object under the slot's key, or the slot cannot be encoded. */
        void failed(SlotWrite slot, FreshetException cause);

        /** Too many puts have failed for the slot to be written; they will be retried. */
        void stalled(SlotWrite slot, FreshetException cause, int failures);
    }

    /** What all slots of a lane share. */
    public record Context(
            String walName,
            SlotTargets targets,
            SlotFormat format,
            SerialTasks tasks,
            LaneRetries retries,
            S3WalServices services,
            S3WalMetrics metrics,
            int minHedgeDelayMs) {}

    private final Context context;
    private final SlotName name;

    private final boolean isLarge;
    private final List<WalEntry> entries;
    private final long payloadBytes;
    private final long openedAtNs;
    private final Listener listener;
    private final long startedAtNs;
    private final long startedAtWallMs;
    private final List<SlotCopy> copies = new ArrayList<>(WalPlacement.EXPRESS_STORES);

    private @Nullable EncodedSlot bytes;
    private @Nullable SlotTarget spare;
    private boolean isSpareDeferred;
    private long sentAtNs;
    private boolean isEncoding;
    private boolean isFinished;
    private boolean isAbandoned;
    private boolean holdsPayloads;

    SlotWrite(
            Context context,
            SlotName name,
            boolean isLarge,
            List<WalEntry> entries,
            long openedAtNs,
            Listener listener) {
        this.context = context;
        this.name = name;

        this.isLarge = isLarge;
        this.entries = entries;
        this.openedAtNs = openedAtNs;
        this.listener = listener;
        this.startedAtNs = context.services.clock().nanoTime();
        this.startedAtWallMs = context.services.clock().wallMs();
        long sum = 0;
        for (WalEntry entry : entries) {
            sum += entry.payloadSizeBytes();
        }
        this.payloadBytes = sum;
    }

    public static String keyOf(SlotFormat.SlotKey key) {
        return ObjectKeys.slotKey(key.brokerId(), key.brokerEpoch(), key.slot());
    }

    void start(long acknowledgedSlots) {
        isEncoding = true;
        CompletableFuture.supplyAsync(() -> context.format.encode(name, acknowledgedSlots, entries), worker())
                .whenCompleteAsync(this::encoded, isLarge ? context.tasks : Runnable::run);
    }

    private Executor worker() {
        return isLarge ? context.services.executor() : Runnable::run;
    }

    private void encoded(@Nullable EncodedSlot encoded, @Nullable Throwable error) {
        isEncoding = false;
        bytes = encoded;
        if (isAbandoned) {
            releaseIfIdle();
        } else if (error != null) {
            Throwable cause = FreshetException.unwrap(error);
            listener.failed(
                    this,
                    new FreshetException(
                            ErrorKind.INTERNAL,
                            "Failed to encode the entries of slot '" + key() + "' (" + cause.getMessage()
                                    + "); report this as a bug, include this log, and restart the broker",
                            cause));
        } else {
            sentAtNs = context.services.clock().nanoTime();
            spare = context.targets.rule().spareFor(this);
            isSpareDeferred = spare != null;
            context.targets.all().forEach(target -> copies.add(new SlotCopy(this, context, target)));
            copies.forEach(SlotCopy::start);
        }
    }

    CompletableFuture<PutOutcome> putTo(SlotStore store) {
        return CompletableFuture.completedFuture(bytes().body())
                .thenComposeAsync(body -> store.put(name.key(), body), store.isPaced() ? worker() : Runnable::run);
    }

    /** Completes with whether the store holds this slot, and not another process's. */
    CompletableFuture<Boolean> isHeldBy(SlotStore store) {
        return RetryLoop.start(() -> store.readBack(name.key(), sizeBytes()))
                .thenApply(found -> found.isPresent() && isSame(found.get()));
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean defers(SlotTarget target) {
        return isSpareDeferred && target == spare;
    }

    /** Puts the slot into every store that lacks it, if it still needs copies. */
    public void sendToAll() {
        if (isSpareDeferred && needsCopies()) {
            context.metrics.hedged();
        }
        isSpareDeferred = false;
        copies.forEach(SlotCopy::resume);
    }

    /** Called once, before the entries are completed. Requests in flight keep the payloads until they finish. */
    void finish() {
        isFinished = true;
        copies.forEach(SlotCopy::finish);
        if (isEncoding || count(SlotCopy::isBusy) > 0) {
            holdsPayloads = true;
            entries.forEach(WalEntry::retainPayload);
        }
    }

    /** As {@link #finish}, for a lane that has failed. */
    void abandon() {
        isAbandoned = true;
        finish();
    }

    void copyStored() {
        if (!isFinished && isWritten()) {
            if (spare != null && count(SlotCopy::isStored) == context.targets.quorum()) {
                context.targets.rule().written(this, spare);
            }
            listener.written(this);
        }
    }

    void copyFailed(FreshetException cause, int failures) {
        if (isSpareDeferred) {
            sendToAll();
        }
        if (copies.size() - count(SlotCopy::isFailing) < context.targets.quorum()) {
            listener.stalled(this, cause, failures);
        }
    }

    void releaseIfIdle() {
        if (holdsPayloads && count(SlotCopy::isBusy) == 0) {
            holdsPayloads = false;
            entries.forEach(WalEntry::releasePayload);
        }
    }

    void fenced() {
        listener.failed(
                this,
                new FreshetException(
                        ErrorKind.FENCED,
                        "Slot '" + key() + "' was written by another process: the " + context.walName
                                + " has been taken over and acknowledges no further writes; the broker must re-register"));
    }

    /** Other bytes are another process's only if they verify. Bytes that were damaged in transit fail, and are read again. */
    private boolean isSame(ByteBuffer found) {
        return isSameBytes(found)
                || context.format
                        .read(name.key(), found, 0, (lsn, stream, epoch, base, end, payload) -> {})
                        .name()
                        .equals(name);
    }

    private boolean isSameBytes(ByteBuffer found) {
        int position = 0;
        for (ByteBuffer part : bytes().body()) {
            if (!found.slice(position, part.remaining()).equals(part.slice())) {
                return false;
            }
            position += part.remaining();
        }
        return true;
    }

    private int count(Predicate<SlotCopy> condition) {
        int count = 0;
        for (int i = 0; i < copies.size(); i++) {
            count += condition.test(copies.get(i)) ? 1 : 0;
        }
        return count;
    }

    boolean isWritten() {
        return count(SlotCopy::isStored) >= context.targets.quorum();
    }

    /** @param index the position of a store in the placement */
    public boolean isStoredIn(int index) {
        return copies.get(index).isStored();
    }

    /** The duration of the successful put to a store. */
    public long putNs(int index) {
        return copies.get(index).tookNs();
    }

    /** When the first puts began. */
    public long sentAtNs() {
        return sentAtNs;
    }

    public boolean needsCopies() {
        return !isFinished && !isWritten();
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    long slot() {
        return name.key().slot();
    }

    String key() {
        return keyOf(name.key());
    }

    private EncodedSlot bytes() {
        return Objects.requireNonNull(bytes);
    }

    List<WalEntry> entries() {
        return entries;
    }

    long payloadBytes() {
        return payloadBytes;
    }

    long sizeBytes() {
        return bytes().sizeBytes();
    }

    long openedAtNs() {
        return openedAtNs;
    }

    long startedAtNs() {
        return startedAtNs;
    }

    long startedAtWallMs() {
        return startedAtWallMs;
    }
}
