// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.FreshetException;
import io.freshet.wal.replica.ReplicaDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The frames that a node holds, in one file that is appended to and rewritten when most of it is obsolete. Readers verify every frame, so
 * losing one is safe, and so is finding an obsolete one again. Blocks; used by one thread, and closed after any failure.
 */
final class FrameFile implements Closeable {
    static final String NAME = "checkpoints-1";

    private static final String NEXT_NAME = NAME + ".new";
    private static final long MIN_OBSOLETE_BYTES = 4 << 20;
    /** The metadata log is usually on the same disk, and a node stops if it cannot write that. */
    private static final long RESERVED_BYTES = 256L << 20;

    private record Entry(Frame.Key key, int crc, long position, int sizeBytes, List<Frame.Key> blocks) {}

    private final ReplicaDisk disk;
    private final Map<Long, List<Entry>> streams = new HashMap<>();
    private ReplicaDisk.File file;
    private long endPosition;
    private long liveBytes;
    private boolean isSynced = true;

    FrameFile(ReplicaDisk disk) throws IOException {
        this.disk = disk;
        this.file = disk.open(NAME);
    }

    /** Indexes the frames up to the first damaged one, which the next append overwrites. */
    void recover() throws IOException {
        disk.delete(NEXT_NAME);
        for (long left = file.sizeBytes(); left >= Frame.HEADER_BYTES; left = file.sizeBytes() - endPosition) {
            int sizeBytes = file.read(endPosition, Integer.BYTES).getInt(0);
            if (sizeBytes < 0 || sizeBytes > Math.min(left, 2L * Frame.MAX_BYTES)) {
                return;
            }
            try {
                index(Frame.parse(file.read(endPosition, sizeBytes)));
            } catch (FreshetException damaged) {
                return;
            }
        }
    }

    private void index(Frame frame) {
        List<Entry> entries = streams.computeIfAbsent(frame.key().streamId(), id -> new ArrayList<>(2));
        liveBytes -= sizeOf(entries);
        entries.removeIf(entry -> entry.key.equals(frame.key()));
        entries.add(
                new Entry(frame.key(), frame.crc(), endPosition, frame.sizeBytes(), CheckpointCopy.blocksOf(frame)));
        liveBytes += sizeOf(entries);
        endPosition += frame.sizeBytes();
    }

    private static long sizeOf(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::sizeBytes).sum();
    }

    private List<Entry> entries(long streamId) {
        return streams.getOrDefault(streamId, List.of());
    }

    List<Long> streamIds() {
        return List.copyOf(streams.keySet());
    }

    /** Appends the frames that it lacks, and returns the numbers of the checkpoints that it skips because a state block is missing. */
    List<Integer> append(List<Frame> frames) throws IOException {
        long position = endPosition;
        List<ByteBuffer> parts = new ArrayList<>();
        List<Integer> incomplete = new ArrayList<>();
        int checkpoints = 0;
        for (Frame frame : frames) {
            List<Entry> held = entries(frame.key().streamId());
            if (!held.stream().map(Entry::key).toList().containsAll(CheckpointCopy.blocksOf(frame))) {
                incomplete.add(checkpoints);
            } else if (held.stream().noneMatch(entry -> entry.key.equals(frame.key()) && entry.crc == frame.crc())) {
                index(frame);
                parts.add(frame.bytes().duplicate());
            }
            checkpoints += frame.key().isBlock() ? 0 : 1;
        }
        if (!parts.isEmpty()) {
            isSynced = false;
            file.write(position, parts);
        }
        return incomplete;
    }

    boolean hasSpaceFor(long sizeBytes) throws IOException {
        return disk.freeBytes() >= RESERVED_BYTES + sizeBytes;
    }

    /** The checkpoints at an end offset, with their state blocks. */
    List<Frame> read(long streamId, long endOffset) throws IOException {
        List<Frame> frames = new ArrayList<>();
        for (Entry entry : needed(streamId, endOffset, endOffset)) {
            frames.add(read(entry));
        }
        return frames;
    }

    private Frame read(Entry entry) throws IOException {
        return Frame.parse(file.read(entry.position, entry.sizeBytes));
    }

    private List<Entry> needed(long streamId, long minEndOffset, long maxEndOffset) {
        Set<Frame.Key> keys = new HashSet<>();
        for (Entry entry : entries(streamId)) {
            if (!entry.key.isBlock()
                    && entry.key.endOffset() >= minEndOffset
                    && entry.key.endOffset() <= maxEndOffset) {
                keys.add(entry.key);
                keys.addAll(entry.blocks);
            }
        }
        return entries(streamId).stream()
                .filter(entry -> keys.contains(entry.key))
                .toList();
    }

    /** Forgets the checkpoints below an end offset, and the state blocks that no other one needs. */
    void dropBelow(long streamId, long endOffset) {
        List<Entry> kept = needed(streamId, endOffset, Long.MAX_VALUE);
        liveBytes += sizeOf(kept) - sizeOf(entries(streamId));
        streams.compute(streamId, (id, old) -> kept.isEmpty() ? null : new ArrayList<>(kept));
    }

    /** Makes the frames durable, and frees the space of obsolete ones if that is worthwhile. */
    void flush() throws IOException {
        if (endPosition - liveBytes > Math.max(liveBytes, MIN_OBSOLETE_BYTES) && hasSpaceFor(liveBytes)) {
            rewrite();
        } else if (!isSynced) {
            file.sync();
        }
        isSynced = true;
    }

    private void rewrite() throws IOException {
        List<Entry> entries = streams.values().stream().flatMap(List::stream).toList();
        ReplicaDisk.File next = disk.open(NEXT_NAME);
        try (ReplicaDisk.File old = file) {
            file = next;
            streams.clear();
            endPosition = 0;
            liveBytes = 0;
            for (Entry entry : entries) {
                Frame frame = Frame.parse(old.read(entry.position, entry.sizeBytes));
                file.write(endPosition, List.of(frame.bytes().duplicate()));
                index(frame);
            }
        }
        file.sync();
        disk.rename(NEXT_NAME, NAME);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
