// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call from a relay to an owner.
 *
 * @param ownerEpoch the owner's broker epoch, as the relay knows it; an owner with another one only responds with its own
 * @param resultsReceived how many results of the session the relay has, without a gap
 * @param hasLostResults whether the owner has to resend the results after those
 * @param offer null if the call only asks for results
 */
record RelayCall(
        Session session,
        long ownerEpoch,
        long resultsReceived,
        boolean hasLostResults,
        @Nullable Offer offer) {
    static final long UNKNOWN_EPOCH = -1;
    private static final int VERSION = 1;

    /** Identifies one ordered sequence of deliveries from a relay to an owner. */
    record Session(int relayId, long relayEpoch, long number) {
        boolean precedes(Session other) {
            return relayEpoch == other.relayEpoch ? number < other.number : relayEpoch < other.relayEpoch;
        }
    }

    /**
     * One delivery.
     *
     * @param range null if the call carries the bytes
     * @param bytes empty if they are in an object
     */
    record Offer(
            long sequence,
            int sizeBytes,
            int checksum,
            @Nullable Range range,
            List<ByteBuffer> bytes) {}

    /** Where a delivery is stored. The owner builds the key, so a call cannot refer to anything but a relay object. */
    record Range(long objectNumber, long position, int readTimeoutMs) {}

    ByteBuffer encode() {
        WireWriter out = new WireWriter()
                .writeVarlong(VERSION)
                .writeVarlong(session.relayId)
                .writeVarlong(session.relayEpoch)
                .writeVarlong(session.number)
                .writeVarlong(ownerEpoch)
                .writeVarlong(resultsReceived)
                .writeVarBoolean(hasLostResults)
                .writeVarBoolean(offer != null);
        if (offer != null) {
            Range range = offer.range;
            out.writeVarlong(offer.sequence)
                    .writeVarlong(offer.sizeBytes)
                    .writeVarlong(offer.checksum)
                    .writeVarBoolean(range != null);
            if (range != null) {
                out.writeVarlong(range.objectNumber)
                        .writeVarlong(range.position)
                        .writeVarlong(range.readTimeoutMs);
            }
            out.writeRaw(offer.bytes);
        }
        return out.written();
    }

    /** The result refers to {@code bytes}. */
    static RelayCall decode(ByteBuffer bytes) {
        WireReader in = new WireReader("relay call", bytes);
        int version = in.readVarint();
        if (version != VERSION) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Unknown version " + version + " of a relay call; upgrade this broker");
        }
        return new RelayCall(
                new Session(in.readVarint(), in.readVarlong(), in.readVarlong()),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarBoolean(),
                in.readVarBoolean() ? decodeOffer(in) : null);
    }

    private static Offer decodeOffer(WireReader in) {
        long sequence = in.readVarlong();
        int sizeBytes = in.readVarint();
        int checksum = in.readVarint();
        if (!in.readVarBoolean()) {
            return new Offer(sequence, sizeBytes, checksum, null, List.of(in.readRaw(sizeBytes)));
        }
        Range range = new Range(in.readVarlong(), in.readVarlong(), in.readVarint());
        return new Offer(sequence, sizeBytes, checksum, range, List.of());
    }
}
