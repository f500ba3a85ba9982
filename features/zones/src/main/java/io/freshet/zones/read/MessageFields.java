// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.stream.StreamSegment;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The fields that several messages between zone readers and owners have. An instance encodes or decodes the extents of one message. */
final class MessageFields {
    /** The first byte of a request. */
    private static final int VERSION = 0;

    private static final int INLINE = 0;
    private static final int SEGMENT = 1;
    /** A tag from here on refers to the n-th distinct slot of the message, which is described at its first use. */
    private static final int FIRST_SLOT = 2;

    private final Map<Extent.Slot, Integer> writtenSlots = new HashMap<>();
    private final List<Extent.Slot> readSlots = new ArrayList<>();

    static WireWriter requestWriter() {
        return new WireWriter().writeUnsigned(VERSION);
    }

    static WireReader requestReader(ByteBuffer message) {
        WireReader in = reader(message);
        if (in.readUnsigned() != VERSION) {
            throw in.damaged("has an unknown version");
        }
        return in;
    }

    static WireReader reader(ByteBuffer message) {
        return new WireReader("zone reader message", message);
    }

    /** @param base an offset near those of the transactions */
    static void writeAborted(WireWriter out, List<AbortedTransaction> transactions, long base) {
        out.writeUnsignedList(
                transactions,
                transaction -> out.writeUnsigned(transaction.producerId())
                        .writeVarlong(transaction.firstOffset() - base)
                        .writeUnsigned(transaction.lastOffset() - transaction.firstOffset())
                        .writeVarlong(transaction.lastStableOffset() - transaction.lastOffset()));
    }

    static List<AbortedTransaction> readAborted(WireReader in, long base) {
        return in.readUnsignedList(() -> {
            long producerId = in.readUnsigned();
            long firstOffset = base + in.readVarlong();
            long lastOffset = firstOffset + in.readUnsigned();
            return new AbortedTransaction(producerId, firstOffset, lastOffset, lastOffset + in.readVarlong());
        });
    }

    void writeExtents(WireWriter out, List<Extent> extents) {
        out.writeUnsignedList(
                extents, extent -> writeLocation(out.writeUnsigned(extent.offsetCount()), extent.location()));
    }

    /** The result does not refer to the message's buffer. */
    List<Extent> readExtents(WireReader in) {
        return in.readUnsignedList(() -> new Extent(in.readUnsigned(), readLocation(in)));
    }

    private void writeLocation(WireWriter out, Extent.Location location) {
        if (location instanceof Extent.Inline inline) {
            out.writeUnsigned(INLINE).writeUnsignedBytes(inline.batches());
        } else if (location instanceof Extent.Slot slot) {
            int next = writtenSlots.size();
            int index = writtenSlots.computeIfAbsent(slot, unknown -> next);
            out.writeUnsigned((long) FIRST_SLOT + index);
            if (index == next) {
                out.writeBoolean(slot.isExpress())
                        .writeUnsigned(slot.number())
                        .writeUnsigned(slot.sizeBytes())
                        .writeUnsigned(slot.epochAge());
            }
        } else {
            StreamSegment segment = ((Extent.Segment) location).segment();
            out.writeUnsigned(SEGMENT)
                    .writeUnsigned(segment.streamId())
                    .writeUnsigned(segment.startOffset())
                    .writeUnsigned(segment.endOffset())
                    .writeUnsigned(segment.objectId())
                    .writeUnsigned(segment.sizeBytes())
                    .writeVarlong(segment.minTimestampMs())
                    .writeVarlong(segment.maxTimestampMs());
        }
    }

    private Extent.Location readLocation(WireReader in) {
        int tag = in.readUnsignedInt();
        if (tag == INLINE) {
            ByteBuffer batches = in.readUnsignedBytes();
            return new Extent.Inline(
                    ByteBuffer.allocate(batches.remaining()).put(batches).flip());
        }
        if (tag == SEGMENT) {
            return new Extent.Segment(new StreamSegment(
                    in.readUnsigned(),
                    in.readUnsigned(),
                    in.readUnsigned(),
                    in.readUnsigned(),
                    in.readUnsigned(),
                    in.readVarlong(),
                    in.readVarlong()));
        }
        int index = tag - FIRST_SLOT;
        if (index > readSlots.size()) {
            throw in.damaged("refers to an unknown slot");
        }
        if (index == readSlots.size()) {
            readSlots.add(
                    new Extent.Slot(in.readBoolean(), in.readUnsigned(), in.readUnsignedInt(), in.readUnsignedInt()));
        }
        return readSlots.get(index);
    }
}
