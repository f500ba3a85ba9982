// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.LongBinaryOperator;

/** Reads single facts from the producers in a segment's trailer (layout: {@link ProducerSnapshots}). Pure functions. */
public final class ProducerStateBytes {
    private static final int TRANSACTION_POSITION = 8 + 2 + 4 + 8;
    private static final int BATCH_COUNT_POSITION = TRANSACTION_POSITION + 8;
    private static final int BATCH_BYTES = 24;

    private ProducerStateBytes() {}

    /** The maximum producer ID in {@code snapshot}, or −1 if there is none. Fails with CORRUPT if the bytes are invalid. */
    public static long maxProducerId(byte[] snapshot) {
        return snapshot.length == 0 ? -1 : reduce(snapshot, 0, -1, Math::max);
    }

    /** As {@link SegmentCheckpoint.Source#stableOffset}. Fails with CORRUPT if the bytes are invalid. */
    static long stableOffset(SegmentCheckpoint checkpoint) {
        byte[] snapshot = checkpoint.producerState();
        return snapshot.length == 0
                ? -1
                : reduce(
                        snapshot,
                        TRANSACTION_POSITION,
                        checkpoint.endOffset(),
                        (min, firstOffset) -> firstOffset < 0 ? min : Math.min(min, firstOffset));
    }

    /** Combines the field of 8 bytes at {@code fieldPosition} of each producer. */
    private static long reduce(byte[] snapshot, int fieldPosition, long initial, LongBinaryOperator combine) {
        ByteBuffer in = ByteBuffer.wrap(snapshot);
        try {
            byte version = in.get();
            if (version == ProducerSnapshots.CLEANED_VERSION) {
                in.getLong();
            } else if (version != ProducerSnapshots.VERSION) {
                throw corrupt(snapshot);
            }
            long result = initial;
            int count = in.getInt();
            for (int i = 0; i < count; i++) {
                int start = in.position();
                int batches = Byte.toUnsignedInt(
                        in.position(start + BATCH_COUNT_POSITION).get());
                in.position(in.position() + batches * BATCH_BYTES);
                result = combine.applyAsLong(result, in.getLong(start + fieldPosition));
            }
            return result;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw corrupt(snapshot);
        }
    }

    private static FreshetException corrupt(byte[] snapshot) {
        return new FreshetException(
                ErrorKind.CORRUPT, "A producer snapshot of " + snapshot.length + " bytes cannot be read");
    }
}
