// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The encoding of the messages between zone readers and owners. Every number is an unsigned varint. */
final class Wire {
    /** The first byte of a request. */
    private static final int VERSION = 0;

    private static final int INLINE = 0;
    private static final int SEGMENT = 1;
    /** A tag from here on refers to the n-th distinct slot of the message, which is described at its first use. */
    private static final int FIRST_SLOT = 2;

    private Wire() {}

    /** Writes one message. */
    static final class Out {
        private final Map<Extent.Slot, Integer> slots = new HashMap<>();
        private ByteBuffer buffer = ByteBuffer.allocate(256);

        static Out request() {
            return new Out().number(VERSION);
        }

        Out number(long value) {
            reserve(10);
            long rest = value;
            for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
                buffer.put((byte) (rest | 0x80));
            }
            buffer.put((byte) rest);
            return this;
        }

        Out flag(boolean value) {
            return number(value ? 1 : 0);
        }

        Out bytes(ByteBuffer bytes) {
            number(bytes.remaining()).reserve(bytes.remaining());
            buffer.put(bytes.duplicate());
            return this;
        }

        <T> Out list(List<T> items, Consumer<T> writer) {
            number(items.size());
            items.forEach(writer);
            return this;
        }

        /** @param base an offset near those of the transactions */
        Out aborted(List<AbortedTransaction> transactions, long base) {
            return list(
                    transactions,
                    transaction -> number(transaction.producerId())
                            .signed(transaction.firstOffset() - base)
                            .number(transaction.lastOffset() - transaction.firstOffset())
                            .signed(transaction.lastStableOffset() - transaction.lastOffset()));
        }

        private Out signed(long value) {
            return number((value << 1) ^ (value >> 63));
        }

        Out extents(List<Extent> extents) {
            return list(extents, extent -> number(extent.offsetCount()).location(extent.location()));
        }

        private void location(Extent.Location location) {
            if (location instanceof Extent.Inline inline) {
                number(INLINE).bytes(inline.batches());
            } else if (location instanceof Extent.Slot slot) {
                int next = slots.size();
                int index = slots.computeIfAbsent(slot, unknown -> next);
                number((long) FIRST_SLOT + index);
                if (index == next) {
                    flag(slot.isExpress())
                            .number(slot.number())
                            .number(slot.sizeBytes())
                            .number(slot.epochAge());
                }
            } else {
                StreamSegment segment = ((Extent.Segment) location).segment();
                number(SEGMENT)
                        .number(segment.streamId())
                        .number(segment.startOffset())
                        .number(segment.endOffset());
                number(segment.objectId()).number(segment.sizeBytes());
                signed(segment.minTimestampMs()).signed(segment.maxTimestampMs());
            }
        }

        private void reserve(int sizeBytes) {
            if (buffer.remaining() < sizeBytes) {
                buffer = ByteBuffer.allocate(Math.max(2 * buffer.capacity(), buffer.position() + sizeBytes + 256))
                        .put(buffer.flip());
            }
        }

        ByteBuffer finish() {
            return buffer.flip();
        }
    }

    /** Reads one message, and throws if it is malformed. What it returns does not refer to the message's buffer. */
    static final class In {
        private final List<Extent.Slot> slots = new ArrayList<>();
        private final ByteBuffer buffer;

        In(ByteBuffer message) {
            this.buffer = message.duplicate();
        }

        static In request(ByteBuffer message) {
            In in = new In(message);
            if (in.number() != VERSION) {
                throw invalid();
            }
            return in;
        }

        long number() {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE && buffer.hasRemaining(); shift += 7) {
                byte next = buffer.get();
                value |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return value;
                }
            }
            throw invalid();
        }

        int integer() {
            return atMost(Integer.MAX_VALUE);
        }

        private int atMost(int max) {
            long value = number();
            if (value < 0 || value > max) {
                throw invalid();
            }
            return (int) value;
        }

        private int length() {
            int length = integer();
            if (length > buffer.remaining()) {
                throw invalid();
            }
            return length;
        }

        boolean flag() {
            return number() != 0;
        }

        ByteBuffer bytes() {
            byte[] bytes = new byte[length()];
            buffer.get(bytes);
            return ByteBuffer.wrap(bytes);
        }

        <T> List<T> list(Supplier<T> reader) {
            List<T> items = new ArrayList<>();
            for (int left = length(); left > 0; left--) {
                items.add(reader.get());
            }
            return items;
        }

        List<AbortedTransaction> aborted(long base) {
            return list(() -> {
                long producerId = number();
                long firstOffset = base + signed();
                long lastOffset = firstOffset + number();
                return new AbortedTransaction(producerId, firstOffset, lastOffset, lastOffset + signed());
            });
        }

        private long signed() {
            long value = number();
            return (value >>> 1) ^ -(value & 1);
        }

        List<Extent> extents() {
            return list(() -> new Extent(number(), location()));
        }

        private Extent.Location location() {
            int tag = atMost(FIRST_SLOT + slots.size());
            if (tag == INLINE) {
                return new Extent.Inline(bytes());
            }
            if (tag == SEGMENT) {
                return new Extent.Segment(
                        new StreamSegment(number(), number(), number(), number(), number(), signed(), signed()));
            }
            if (tag == FIRST_SLOT + slots.size()) {
                slots.add(new Extent.Slot(flag(), number(), integer(), integer()));
            }
            return slots.get(tag - FIRST_SLOT);
        }

        private static FreshetException invalid() {
            return new FreshetException(
                    ErrorKind.INVALID,
                    "Received a malformed zone reader message; make sure that all nodes run the same version");
        }
    }
}
