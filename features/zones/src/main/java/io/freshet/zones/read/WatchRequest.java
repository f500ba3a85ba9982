// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * A reader's long poll, with the changes to its subscriptions.
 *
 * @param sequence counts the requests of the session from 0
 * @param inlineBytes the owner sends records instead of a slot if they are smaller than this
 */
record WatchRequest(
        int readerId, SessionId session, long sequence, int inlineBytes, List<Added> added, List<Integer> removed) {
    /** The value of {@code inlineBytes} while the reader cannot use the object store. */
    static final int ALWAYS_INLINE = Integer.MAX_VALUE;

    /** @param handle identifies the subscription in later messages of the session */
    record Added(int handle, PartitionKey key) {}

    ByteBuffer encode() {
        WireWriter out = session.write(MessageFields.requestWriter().writeUnsigned(readerId));
        return out.writeUnsigned(sequence)
                .writeUnsigned(inlineBytes)
                .writeUnsignedList(added, next -> write(out, next))
                .writeUnsignedList(removed, handle -> out.writeUnsigned(handle))
                .written();
    }

    private static void write(WireWriter out, Added added) {
        TopicIdPartition id = added.key().id();
        out.writeUnsigned(added.handle())
                .writeUnsigned(id.topicId().getMostSignificantBits())
                .writeUnsigned(id.topicId().getLeastSignificantBits())
                .writeUnsigned(id.partition())
                .writeUnsignedBytes(UTF_8.encode(id.topic()))
                .writeUnsigned(added.key().leaderEpoch());
    }

    static WatchRequest decode(ByteBuffer message) {
        WireReader in = MessageFields.requestReader(message);
        return new WatchRequest(
                in.readUnsignedInt(),
                SessionId.read(in),
                in.readUnsigned(),
                in.readUnsignedInt(),
                in.readUnsignedList(() -> read(in)),
                in.readUnsignedList(in::readUnsignedInt));
    }

    private static Added read(WireReader in) {
        int handle = in.readUnsignedInt();
        TopicIdPartition id = new TopicIdPartition(
                new Uuid(in.readUnsigned(), in.readUnsigned()),
                in.readUnsignedInt(),
                UTF_8.decode(in.readUnsignedBytes()).toString());
        return new Added(handle, new PartitionKey(id, in.readUnsignedInt()));
    }
}
