// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.stream.WalEpochs;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.StateBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What opening a stream needs of a checkpoint: all but its aborted transactions, and its whole chain of state blocks.
 *
 * @param objectId the object that has the checkpoint in a trailer, whether or not it gets committed; or {@link #COMMITTED}
 */
record CheckpointCopy(
        long streamId,
        long endOffset,
        long objectId,
        Writer writer,
        List<EpochStart> epochStarts,
        byte[] producerState,
        List<Block> chain) {
    /** The writer knows that the stream was committed with this state, so the copy outlives the compaction or deletion of the segment. */
    static final long COMMITTED = 0;

    /** @param origin see {@link CheckpointNodes#origin} */
    record Writer(long origin, long brokerEpoch) {}

    /** @param id its size and CRC32C */
    record Block(StateBlock.Loaded content, long id) {
        static Block of(StateBlock block) {
            return new Block((StateBlock.Loaded) block, ((long) block.sizeBytes() << 32) | (block.crc() & 0xFFFFFFFFL));
        }
    }

    /** @param earlier the chain of the previous checkpoint; empty is returned if that lacks the base of the new blocks */
    static Optional<CheckpointCopy> of(
            long streamId, Writer writer, SegmentCheckpoint checkpoint, List<Block> earlier) {
        List<StateBlock> blocks = checkpoint.stateBlocks();
        long baseOffset = blocks.isEmpty() ? 0 : blocks.get(0).baseOffset();
        List<Block> chain = new ArrayList<>(earlier);
        chain.removeIf(block -> block.content.endOffset() > baseOffset);
        if (baseOffset
                != (chain.isEmpty() ? 0 : chain.get(chain.size() - 1).content.endOffset())) {
            return Optional.empty();
        }
        blocks.forEach(block -> chain.add(Block.of(block)));
        return Optional.of(new CheckpointCopy(
                streamId,
                checkpoint.endOffset(),
                COMMITTED,
                writer,
                checkpoint.epochStarts(),
                checkpoint.producerState(),
                List.copyOf(chain)));
    }

    CheckpointCopy in(long newObjectId) {
        return new CheckpointCopy(streamId, endOffset, newObjectId, writer, epochStarts, producerState, chain);
    }

    /**
     * Whether this is the state at the stream's committed end, provided that it has the same end offset. A restore of the quorum can undo
     * a commit.
     *
     * @param lastObjectId the object of the stream's last segment, or {@link #COMMITTED} if it has none
     */
    boolean isValidFor(Writer reader, long lastObjectId) {
        return writer.origin == reader.origin
                && (objectId == COMMITTED
                        ? Math.abs(writer.brokerEpoch - reader.brokerEpoch) < WalEpochs.SKIPPED_BY_RESTORE / 2
                        : objectId == lastObjectId);
    }

    SegmentCheckpoint checkpoint() {
        return new SegmentCheckpoint(endOffset, epochStarts, producerState, List.of())
                .withStateBlocks(chain.stream().map(Block::content).toList());
    }

    long stateBytes() {
        return producerState.length
                + chain.stream().mapToLong(block -> block.content.sizeBytes()).sum();
    }

    /** The frames of the newest {@code blocks} state blocks, followed by that of the checkpoint. */
    List<Frame> encode(int blocks) {
        List<Frame> frames = new ArrayList<>();
        for (Block block : chain.subList(Math.max(0, chain.size() - blocks), chain.size())) {
            StateBlock.Loaded content = block.content;
            frames.add(Frame.of(
                    new Frame.Key(true, streamId, content.endOffset(), block.id),
                    content.sizeBytes(),
                    out -> out.put(content.bytes())));
        }
        int sizeBytes = 24 + 16 * chain.size() + 12 * epochStarts.size() + producerState.length;
        frames.add(Frame.of(new Frame.Key(false, streamId, endOffset, objectId), sizeBytes, out -> {
            out.putInt(chain.size());
            chain.forEach(block -> out.putLong(block.content.endOffset()).putLong(block.id));
            out.putLong(writer.origin).putLong(writer.brokerEpoch).putInt(epochStarts.size());
            epochStarts.forEach(start -> out.putInt(start.leaderEpoch()).putLong(start.startOffset()));
            out.put(producerState);
        }));
        return frames;
    }

    /** The state blocks that a frame needs, oldest first. */
    static List<Frame.Key> blocksOf(Frame frame) {
        return frame.key().isBlock() ? List.of() : readBlocks(frame.key().streamId(), frame.payload());
    }

    private static List<Frame.Key> readBlocks(long streamId, ByteBuffer in) {
        List<Frame.Key> blocks = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            blocks.add(new Frame.Key(true, streamId, in.getLong(), in.getLong()));
        }
        return List.copyOf(blocks);
    }

    /** Empty if {@code others} lacks one of its state blocks. */
    static Optional<CheckpointCopy> decode(Frame frame, Map<Frame.Key, Frame> others) {
        Frame.Key key = frame.key();
        ByteBuffer in = frame.payload();
        List<Block> chain = new ArrayList<>();
        long baseOffset = 0;
        for (Frame.Key needed : readBlocks(key.streamId(), in)) {
            Frame block = others.get(needed);
            if (block == null) {
                return Optional.empty();
            }
            chain.add(new Block(
                    new StateBlock.Loaded(baseOffset, needed.endOffset(), rest(block.payload())), needed.id()));
            baseOffset = needed.endOffset();
        }
        Writer writer = new Writer(in.getLong(), in.getLong());
        List<EpochStart> epochs = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            epochs.add(new EpochStart(in.getInt(), in.getLong()));
        }
        return Optional.of(
                new CheckpointCopy(key.streamId(), key.endOffset(), key.id(), writer, epochs, rest(in), chain));
    }

    private static byte[] rest(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }
}
