// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.storage.checkpoint.CheckpointHolder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of {@link ReplicaProtocol} to a node's {@link CheckpointHolder}, in both directions. */
final class CheckpointProtocol {
    static final byte PUT = 10;
    static final byte GET = 11;

    private CheckpointProtocol() {}

    /** Uses the connection for reads, where it delays no slot. */
    record Client(ReplicaProtocol.Client node) implements CheckpointHolder {
        @Override
        public CompletableFuture<ByteBuffer> put(ByteBuffer frames) {
            return call(PUT, frames);
        }

        @Override
        public CompletableFuture<ByteBuffer> get(ByteBuffer ends) {
            return call(GET, ends);
        }

        private CompletableFuture<ByteBuffer> call(byte type, ByteBuffer body) {
            return ReplicaProtocol.Client.call(
                    node.reads(), List.of(node.request(type).written(), body), in -> in.readRaw(in.remaining()));
        }
    }

    static CompletableFuture<WireWriter> serve(byte type, WireReader in, WireWriter out, CheckpointHolder holder) {
        ByteBuffer body = in.readRaw(in.remaining());
        return (type == PUT ? holder.put(body) : holder.get(body)).thenApply(bytes -> out.writeRaw(List.of(bytes)));
    }
}
