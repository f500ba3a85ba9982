// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The messages for one owner that a relay collected together, each behind its length of four bytes. Confined to the relay. */
final class Delivery {
    final List<OutgoingMessage> messages;
    /** Valid while no message has its result. */
    final List<ByteBuffer> bytes = new ArrayList<>();

    final int sizeBytes;
    final int checksum;

    /** Null if the delivery goes over the network. */
    RelayCall.@Nullable Range range;
    /** Whether its object is still being written. */
    boolean isWriting;

    long firstSentNs;

    Delivery(List<OutgoingMessage> messages) {
        this.messages = messages;
        for (OutgoingMessage next : messages) {
            bytes.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, next.sizeBytes()));
            next.message().parts().forEach(part -> bytes.add(part.view()));
        }
        this.sizeBytes = bytes.stream().mapToInt(ByteBuffer::remaining).sum();
        this.checksum = checksumOf(bytes);
    }

    static int checksumOf(List<ByteBuffer> buffers) {
        CRC32C crc = new CRC32C();
        buffers.forEach(buffer -> crc.update(buffer.duplicate()));
        return (int) crc.getValue();
    }

    int ownerId() {
        return messages.get(0).ownerId();
    }

    long recordBytes() {
        return messages.stream().mapToLong(next -> next.message().recordBytes()).sum();
    }

    /** A result proves that the owner has read all of it. */
    boolean hasResult() {
        return messages.stream().anyMatch(next -> next.result().isDone());
    }

    RelayCall.Offer offer(long sequence) {
        return new RelayCall.Offer(sequence, sizeBytes, checksum, range, range == null ? bytes : List.of());
    }

    void fail(ErrorKind kind, String reason) {
        messages.stream().filter(next -> !next.result().isDone()).forEach(next -> next.fail(kind, reason));
    }
}
