// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.rpc.WireReader;
import java.nio.ByteBuffer;

/** Asks the owner whether an offset of a subscription is valid, and where the records from there on are. */
record LocateRequest(int readerId, SessionId session, int handle, int inlineBytes, Query query) {
    /**
     * @param endOffset from here on the reader needs nothing; equal to {@code offset} if it only needs the check
     * @param lastFetchedEpoch of the consumer's fetch, or -1
     */
    record Query(long offset, long endOffset, boolean isReadCommitted, int lastFetchedEpoch) {}

    ByteBuffer encode() {
        return session.write(MessageFields.requestWriter().writeUnsigned(readerId))
                .writeUnsigned(handle)
                .writeUnsigned(inlineBytes)
                .writeUnsigned(query.offset())
                .writeUnsigned(query.endOffset() - query.offset())
                .writeBoolean(query.isReadCommitted())
                .writeUnsigned(query.lastFetchedEpoch() + 1L)
                .written();
    }

    static LocateRequest decode(ByteBuffer message) {
        WireReader in = MessageFields.requestReader(message);
        return new LocateRequest(
                in.readUnsignedInt(), SessionId.read(in), in.readUnsignedInt(), in.readUnsignedInt(), readQuery(in));
    }

    private static Query readQuery(WireReader in) {
        long offset = in.readUnsigned();
        return new Query(offset, offset + in.readUnsigned(), in.readBoolean(), (int) (in.readUnsigned() - 1));
    }
}
