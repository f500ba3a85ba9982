// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An owner's response to a {@link RelayCall}.
 *
 * @param nextSequence the delivery that the owner accepts next
 * @param isUnreadable whether it failed to read that delivery, and accepts it only over the network from now on
 * @param firstResult how many results of the session precede {@code results}
 */
record RelayReply(long ownerEpoch, long nextSequence, boolean isUnreadable, long firstResult, List<Result> results) {
    /**
     * @param message the number of the message in its session
     * @param bytes null if the handler failed
     */
    record Result(long message, @Nullable ByteBuffer bytes) {}

    ByteBuffer encode() {
        WireWriter out = new WireWriter()
                .writeVarlong(ownerEpoch)
                .writeVarlong(nextSequence)
                .writeVarBoolean(isUnreadable)
                .writeVarlong(firstResult);
        long previous = 0;
        for (Result result : results) {
            out.writeVarlong(result.message - previous).writeVarBytes(result.bytes);
            previous = result.message;
        }
        return out.written();
    }

    static RelayReply decode(ByteBuffer bytes) {
        WireReader in = new WireReader("relay response", bytes);
        long ownerEpoch = in.readVarlong();
        long nextSequence = in.readVarlong();
        boolean isUnreadable = in.readVarBoolean();
        long firstResult = in.readVarlong();
        List<Result> results = new ArrayList<>();
        long message = 0;
        while (in.remaining() > 0) {
            message += in.readVarlong();
            results.add(new Result(message, in.readVarBytes()));
        }
        return new RelayReply(ownerEpoch, nextSequence, isUnreadable, firstResult, results);
    }
}
