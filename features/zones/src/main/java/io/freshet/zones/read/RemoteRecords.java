// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Locates and loads the records of one remote partition on demand, and handles the failures. Guarded by the reader's lock. */
final class RemoteRecords {
    private static final int READ_AHEAD_SLOTS = 4;
    private static final int MAX_REMEMBERED = 64;

    final KnownExtents extents;
    private final RemotePartition partition;
    private final ReaderContext context;
    /** Each is reported to the next fetch at its offset. All of them are errors that cannot reset a consumer's position. */
    private final Map<Long, FreshetException> failures = new HashMap<>();
    /** If the owner refers to one of these again, the object is lost. */
    private final Set<Extent.Location> missing = new HashSet<>();

    private long rewriteCount;
    private boolean isLocating;

    RemoteRecords(RemotePartition partition, ReaderContext context) {
        this.partition = partition;
        this.context = context;
        this.extents = new KnownExtents(context.cache);
    }

    long rewriteCount() {
        return rewriteCount;
    }

    /** Discards all extents after log compaction. Returns false if a message with this count is outdated. */
    boolean acceptRewriteCount(long count) {
        if (count > rewriteCount) {
            rewriteCount = count;
            extents.removeIf(known -> true);
        }
        return count == rewriteCount;
    }

    @Nullable
    FreshetException takeFailure(long offset) {
        return failures.remove(offset);
    }

    /** Whether a read at {@code offset} would find records or a failure. If not, the listeners are notified of progress. */
    boolean prepare(long offset, boolean isReadCommitted) {
        KnownExtents.Known known = extents.at(offset, isReadCommitted);
        if (known != null && batchesOf(known) != null) {
            failures.remove(offset);
            return true;
        }
        if (failures.containsKey(offset)) {
            return true;
        }
        if (known == null) {
            locate(offset, isReadCommitted);
        } else if (context.avoidsStore()) {
            discardReferences();
            locate(offset, isReadCommitted);
        } else if (!known.isBusy) {
            if (!(known.location instanceof Extent.Slot slot)) {
                return true;
            }
            load(known, slot, offset);
        }
        return false;
    }

    /** Runs of batches that cover the extent, and possibly more; null if they are not in memory. */
    @Nullable
    List<ByteBuffer> batchesOf(KnownExtents.Known known) {
        if (known.location instanceof Extent.Inline inline) {
            return List.of(inline.batches());
        }
        if (!(known.location instanceof Extent.Slot slot)) {
            return null;
        }
        List<Slots.Block> blocks = context.slots.blocks(partition.link.keyOf(slot), partition.streamId());
        List<ByteBuffer> batches = new ArrayList<>();
        long next = known.startOffset;
        for (Slots.Block block : blocks == null ? List.<Slots.Block>of() : blocks) {
            if (block.leaderEpoch() == partition.key.leaderEpoch() - slot.epochAge()
                    && block.baseOffset() <= next
                    && next < block.endOffset()) {
                batches.add(block.batches());
                next = block.endOffset();
            }
        }
        return next >= known.endOffset ? batches : null;
    }

    /** Starts to load the next slots from {@code offset} on. */
    void readAhead(long offset) {
        Iterator<KnownExtents.Known> following = extents.from(offset).iterator();
        for (int i = 0; i < READ_AHEAD_SLOTS && following.hasNext() && !context.avoidsStore(); i++) {
            KnownExtents.Known known = following.next();
            if (known.location instanceof Extent.Slot slot && !known.isPrefetched) {
                known.isPrefetched = true;
                context.slots.prefetch(partition.link.keyOf(slot), slot.sizeBytes());
            }
        }
    }

    private void load(KnownExtents.Known known, Extent.Slot slot, long offset) {
        known.isBusy = true;
        SlotKey key = partition.link.keyOf(slot);
        CompletableFuture<Void> load = context.slots.load(key, slot.sizeBytes());
        readAhead(known.endOffset);
        context.steps.whenDone(
                context.steps.within(ReaderContext.TIMEOUT_MS, "The read of a slot", load, late -> {}),
                (done, error) -> {
                    if (error != null) {
                        readFailed(known, offset, error);
                    } else if (batchesOf(known) == null && context.slots.blocks(key, partition.streamId()) != null) {
                        String message = key + " lacks offset " + offset + " of " + partition.key.id();
                        readFailed(known, offset, new FreshetException(ErrorKind.CORRUPT, message));
                    } else {
                        known.isBusy = false;
                        partition.notifyListeners();
                    }
                });
    }

    /** A missing object is normal: slots are deleted after their upload, and segments after compaction or retention. */
    void readFailed(KnownExtents.Known known, long offset, Throwable error) {
        if (missing.size() >= MAX_REMEMBERED) {
            missing.clear();
        }
        if (!extents.contains(known)) {
            partition.notifyListeners();
        } else if (FreshetException.of(error).kind() == ErrorKind.MISSING && missing.add(known.location)) {
            discardReferences();
            partition.notifyListeners();
        } else {
            context.storeFailed(error);
            known.isBusy = true;
            // The owner has an intact copy of a corrupt slot, and will upload it.
            FreshetException failure = known.location instanceof Extent.Slot
                    ? ReaderContext.retriable(error)
                    : ReaderContext.forConsumer(error);
            context.steps.after(ReaderContext.RETRY_MS, () -> {
                discardReferences();
                report(offset, context.avoidsStore() ? null : failure);
            });
        }
    }

    private void discardReferences() {
        extents.removeIf(known -> batchesOf(known) == null);
    }

    private void report(long offset, @Nullable FreshetException failure) {
        if (failure != null) {
            if (failures.size() >= MAX_REMEMBERED) {
                failures.clear();
            }
            failures.put(offset, failure);
        }
        partition.notifyListeners();
    }

    private void locate(long offset, boolean isReadCommitted) {
        if (isLocating) {
            return;
        }
        isLocating = true;
        long endOffset = Math.min(extents.nextStartOffset(offset), partition.highWatermark());
        long askedRewriteCount = rewriteCount;
        LocateRequest.Query query = new LocateRequest.Query(offset, endOffset, isReadCommitted, -1);
        context.steps.whenDone(partition.link.locate(partition, query), (response, error) -> {
            if (partition.failure() != null) {
                return;
            }
            if (error == null && (accept(query, response) || rewriteCount != askedRewriteCount)) {
                isLocating = false;
                partition.notifyListeners();
                return;
            }
            context.steps.after(ReaderContext.RETRY_MS, () -> {
                isLocating = false;
                report(offset, error == null ? OwnerLink.moved() : FreshetException.of(error));
            });
        });
    }

    /** Whether the response lets a fetch at the offset continue. */
    private boolean accept(LocateRequest.Query query, LocateResponse response) {
        if (response instanceof LocateResponse.OutOfRange range) {
            partition.advanceLogStart(range.logStartOffset());
            return query.offset() < range.logStartOffset();
        }
        if (response instanceof LocateResponse.Found found && acceptRewriteCount(found.rewriteCount())) {
            extents.add(query.offset(), found.extents());
            extents.stabilize(query.offset(), found.stableEndOffset(), found.aborted());
        }
        boolean isKnown = extents.at(query.offset(), query.isReadCommitted()) != null;
        context.cache.shrink();
        return isKnown;
    }
}
