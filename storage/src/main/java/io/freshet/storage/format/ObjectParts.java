// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.format;

import io.freshet.storage.StateBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the parts of an object individually, so that a tool can show the intact parts of a damaged object. Servers use {@link ObjectIndex},
 * which rejects an object with any damage in its tail. Every method reports damage as a CORRUPT error that describes it.
 */
public final class ObjectParts {
    private ObjectParts() {}

    /**
     * The first bytes of an object.
     *
     * @param slotTag 0 in data objects; WAL slots bind themselves to their key with it
     */
    public record Header(long objectId, int brokerId, int slotTag) {}

    /** Reads the header in the first {@link ObjectFormat#HEADER_BYTES} bytes of {@code bytes}; {@code objectId} is for messages. */
    public static Header header(long objectId, ByteBuffer bytes) {
        ByteBuffer in = bytes.slice();
        if (in.getLong(0) != ObjectFormat.HEADER_MAGIC) {
            throw ObjectFormat.corrupt(objectId, "header at position 0 is corrupt: its magic is missing");
        }
        if (in.getInt(28) != ObjectFormat.crc(in, 0, 28)) {
            throw ObjectFormat.corrupt(objectId, "header at position 0 is corrupt: its CRC32C does not match");
        }
        if (in.getInt(8) != ObjectFormat.VERSION) {
            throw ObjectFormat.corrupt(
                    objectId,
                    "header at position 0 has version " + in.getInt(8)
                            + ", which is not supported by this version of Freshet");
        }
        return new Header(in.getLong(16), in.getInt(12), in.getInt(24));
    }

    /** The object id that the footer at the end of {@code tail} claims; nothing of it is verified. Needs a whole footer. */
    public static long claimedObjectId(ByteBuffer tail) {
        return tail.getLong(tail.limit() - ObjectFormat.FOOTER_BYTES);
    }

    /** The index's entries, from the last bytes of the object, at least {@link ObjectFooter#tailBytes()} of them. */
    public static List<BlockEntry> blocks(ObjectFooter footer, ByteBuffer tail) {
        List<BlockEntry> blocks = new ArrayList<>();
        for (IndexPages.Page page : IndexPages.decode(footer, tail).pages()) {
            new IndexDecoder(footer, page, page.in(footer, tail)).addTo(blocks);
        }
        return blocks;
    }

    /** The trailers, from the last bytes of the object, at least {@link ObjectFooter#tailBytes()} of them. */
    public static List<SegmentTrailer> segments(ObjectFooter footer, ByteBuffer tail) {
        return IndexPages.decode(footer, tail).pages().stream()
                .flatMap(page -> new TrailerDecoder(footer, page, page.in(footer, tail), 0).decode().stream())
                .toList();
    }

    /** Checks that the trailers and the index of one object agree. */
    public static void checkAgreement(ObjectFooter footer, List<SegmentTrailer> segments, List<BlockEntry> blocks) {
        IndexDecoder.checkSegments(footer, segments, blocks);
    }

    /** Verifies and copies a state block, whose bytes are between the position and the limit of {@code bytes}. */
    public static StateBlock.Loaded stateBlock(StateBlock.Stored entry, ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        StateBlock.Loaded block = new StateBlock.Loaded(entry.baseOffset(), entry.endOffset(), copy);
        if (block.sizeBytes() != entry.sizeBytes() || block.crc() != entry.crc()) {
            throw ObjectFormat.corrupt(
                    entry.objectId(),
                    "state block at position " + entry.position() + " (" + entry.sizeBytes() + " bytes, end offset "
                            + entry.endOffset() + ") is corrupt: its CRC32C does not match");
        }
        return block;
    }

    /**
     * The fields of a block header, used when the object's index is unreadable.
     *
     * @param dataCrc CRC32C of the batches
     */
    public record FoundBlock(long streamId, long baseOffset, int dataBytes, int dataCrc) {}

    /** The block header at {@code at} in {@code bytes}; empty if there is none that verifies. */
    public static Optional<FoundBlock> blockHeader(ByteBuffer bytes, int at) {
        if (bytes.limit() - at < ObjectFormat.BLOCK_HEADER_BYTES || bytes.getInt(at) != ObjectFormat.BLOCK_MAGIC) {
            return Optional.empty();
        }
        boolean isIntact = bytes.getInt(at + 28) == ObjectFormat.crc(bytes, at, 28) && bytes.getInt(at + 4) > 0;
        return isIntact
                ? Optional.of(new FoundBlock(
                        bytes.getLong(at + 8), bytes.getLong(at + 16), bytes.getInt(at + 4), bytes.getInt(at + 24)))
                : Optional.empty();
    }
}
