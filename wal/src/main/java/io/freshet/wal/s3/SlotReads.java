// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalState;
import io.freshet.wal.WriteAheadLog.RecoveryVisitor;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotSource;
import io.freshet.wal.slot.SlotWrite;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the slots of one dead WAL in order, a few of them ahead, verifies each and gives its records away. A slot that does not
 * verify is read again before it is believed: damage on the way is more likely than at rest. One instance reads one WAL; used by
 * tasks only.
 */
final class SlotReads {

    private static final int READS_OF_DAMAGED_SLOT = 3;
    private static final long READ_AHEAD_BYTES = 64L << 20;
    private static final LongPredicate ALL = slot -> true;

    private final SlotSource source;
    private final SlotFormat format;
    private final SerialTasks tasks;
    private final int readAheadSlots;
    private final long readAheadBytes;
    private final ArrayDeque<Read> ahead = new ArrayDeque<>();
    private long aheadBytes;
    private long nextSlot;
    private LongPredicate wanted = ALL;

    SlotReads(SlotSource source, SlotFormat format, SerialTasks tasks, int readAheadSlots) {
        this(source, format, tasks, readAheadSlots, READ_AHEAD_BYTES);
    }

    SlotReads(SlotSource source, SlotFormat format, SerialTasks tasks, int readAheadSlots, long readAheadBytes) {
        this.source = source;
        this.format = format;
        this.tasks = tasks;
        this.readAheadSlots = readAheadSlots;
        this.readAheadBytes = readAheadBytes;
    }

    private record Read(SlotKey key, long sizeBytes, CompletableFuture<ByteBuffer> bytes) {}

    /**
     * What was read of a WAL.
     *
     * @param endSlot slot after the last one
     * @param streamEnds for each stream with records in the slots, the end offset of the last one
     * @param recordCount records that the visitor saw
     */
    record Content(long endSlot, Map<Long, Long> streamEnds, long recordCount) {}

    /** What a reading has gathered so far. */
    private static final class Reading {
        private final WalState wal;
        private final Map<Long, Long> streamEnds = new HashMap<>();
        private long recordCount;

        Reading(WalState wal) {
            this.wal = wal;
        }

        Content upTo(long endSlot) {
            return new Content(endSlot, streamEnds, recordCount);
        }
    }

    /**
     * Reads slots up to {@code endSlot}, or to the first fence if the WAL is not sealed. The visitor receives the slot number as the LSN of
     * its records.
     */
    CompletableFuture<Content> read(
            WalState wal, NavigableMap<Long, Long> sizes, long endSlot, RecoveryVisitor visitor) {
        return read(wal, sizes, endSlot, ALL, visitor);
    }

    /** The same, but only of the slots that are wanted, which is asked when their turn to be read comes. */
    CompletableFuture<Content> read(
            WalState wal,
            NavigableMap<Long, Long> sizes,
            long endSlot,
            LongPredicate isWanted,
            RecoveryVisitor visitor) {
        CompletableFuture<Content> result = new CompletableFuture<>();
        nextSlot = wal.startSlot();
        wanted = isWanted;
        Reading reading = new Reading(wal);
        tasks.execute(() -> next(reading, sizes, endSlot, visitor, result));
        return result;
    }

    private void next(
            Reading reading,
            NavigableMap<Long, Long> sizes,
            long endSlot,
            RecoveryVisitor visitor,
            CompletableFuture<Content> result) {
        try {
            readAhead(reading.wal, sizes, endSlot);
        } catch (FreshetException e) {
            result.completeExceptionally(e);
            return;
        }
        Read read = ahead.poll();
        if (read == null) {
            result.complete(reading.upTo(endSlot));
            return;
        }
        aheadBytes -= read.sizeBytes;
        read.bytes
                .thenCompose(bytes -> visit(read, bytes, reading, visitor, 1))
                .whenComplete((content, error) -> tasks.execute(() -> {
                    if (error != null) {
                        result.completeExceptionally(FreshetException.unwrap(error));
                    } else if (!content.isFence()) {
                        reading.recordCount += content.recordCount();
                        next(reading, sizes, endSlot, visitor, result);
                    } else if (reading.wal.isSealed()) {
                        result.completeExceptionally(
                                damaged(read.key, "contains a fence although the WAL was sealed at slot " + endSlot));
                    } else {
                        result.complete(reading.upTo(read.key.slot()));
                    }
                }));
    }

    private void readAhead(WalState wal, NavigableMap<Long, Long> sizes, long endSlot) {
        while (nextSlot < endSlot && ahead.size() < readAheadSlots) {
            if (!wanted.test(nextSlot)) {
                nextSlot++;
                continue;
            }
            SlotKey key = new SlotKey(wal.brokerId(), wal.brokerEpoch(), nextSlot);
            Long size = sizes.get(nextSlot);
            if (size == null) {
                if (ahead.isEmpty()) {
                    throw damaged(key, "is missing although the WAL continues to slot " + endSlot);
                }
                return;
            }
            if (!ahead.isEmpty() && aheadBytes + size > readAheadBytes) {
                return;
            }
            ahead.add(new Read(key, size, bytesOf(key, size)));
            aheadBytes += size;
            nextSlot++;
        }
    }

    private CompletableFuture<ByteBuffer> bytesOf(SlotKey key, long sizeBytes) {
        if (sizeBytes > Integer.MAX_VALUE) {
            return CompletableFuture.failedFuture(
                    damaged(key, "has " + sizeBytes + " bytes, which exceeds the maximum slot size"));
        }
        return source.read(key.slot(), sizeBytes).exceptionallyCompose(error -> {
            FreshetException failure = FreshetException.of(error);
            boolean isGone = failure.kind() == ErrorKind.MISSING;
            return CompletableFuture.failedFuture(isGone ? damaged(key, "no longer exists", failure) : failure);
        });
    }

    /** Verifies and visits; reads again what does not verify. */
    private CompletableFuture<SlotContent> visit(
            Read read, ByteBuffer bytes, Reading reading, RecoveryVisitor visitor, int reads) {
        long[] visited = {0};
        RecoveryVisitor noting = (at, streamId, leaderEpoch, baseOffset, endOffset, payload) -> {
            visited[0]++;
            reading.streamEnds.put(streamId, endOffset);
            visitor.record(at, streamId, leaderEpoch, baseOffset, endOffset, payload);
        };
        FreshetException damage;
        try {
            SlotContent content = format.read(read.key, bytes, read.key.slot(), noting);
            if (content.isFence() || content.name().writerId() == read.key.brokerId()) {
                return CompletableFuture.completedFuture(content);
            }
            damage = damaged(read.key, "was written by broker " + content.name().writerId());
        } catch (FreshetException e) {
            damage = e;
        }
        if (damage.kind() != ErrorKind.CORRUPT || visited[0] > 0 || reads >= READS_OF_DAMAGED_SLOT) {
            return CompletableFuture.failedFuture(damage);
        }
        return bytesOf(read.key, read.sizeBytes).thenCompose(again -> visit(read, again, reading, visitor, reads + 1));
    }

    /** Reads the metadata of {@code slot} without visiting its records. */
    CompletableFuture<SlotContent> content(WalState wal, long slot, long sizeBytes) {
        Read read = new Read(
                new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot),
                sizeBytes,
                CompletableFuture.completedFuture(ByteBuffer.allocate(0)));
        Reading unused = new Reading(wal);
        return bytesOf(read.key, sizeBytes)
                .thenCompose(bytes -> visit(read, bytes, unused, (l, s, e, b, n, p) -> {}, 1));
    }

    private static FreshetException damaged(SlotKey key, String how) {
        return damaged(key, how, null);
    }

    private static FreshetException damaged(SlotKey key, String how, @Nullable Throwable cause) {
        return new FreshetException(
                ErrorKind.CORRUPT,
                "Slot '" + SlotWrite.keyOf(key) + "' of an S3 WAL " + how
                        + ". Acknowledged records would be lost without it: restore the object from a previous"
                        + " version or a replica of the bucket, then restart the broker",
                cause);
    }
}
