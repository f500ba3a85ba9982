// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.wal.replica.StagingDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The requests of {@link ReplicaProtocol} to a node's {@link StagingDisk}, in both directions. */
final class StagingProtocol {
    static final byte STATUS = 5;
    static final byte WRITE = 6;
    static final byte READ = 7;

    private StagingProtocol() {}

    /** Sends a request of a type, followed by a body, and completes with the result. */
    interface Sender {
        CompletableFuture<WireReader> send(byte type, UnaryOperator<WireWriter> fields, List<ByteBuffer> body);
    }

    record Client(Sender sender) implements StagingDisk {
        @Override
        public CompletableFuture<StagingDisk.Status> status(boolean listsObjects) {
            return sender.send(STATUS, out -> out.writeBoolean(listsObjects), List.of())
                    .thenApply(in -> new StagingDisk.Status(
                            in.readString(), in.readLong(), in.readBoolean(), in.readSet(WireReader::readUnsigned)));
        }

        @Override
        public CompletableFuture<Void> write(long objectId, long sizeBytes, long position, List<ByteBuffer> chunk) {
            return sender.send(
                            WRITE,
                            out -> out.writeLong(objectId).writeLong(sizeBytes).writeLong(position),
                            chunk)
                    .thenAccept(WireReader::requireEnd);
        }

        @Override
        public CompletableFuture<ByteBuffer> read(long objectId, long position, int length) {
            return sender.send(
                            READ,
                            out -> out.writeLong(objectId).writeLong(position).writeInt(length),
                            List.of())
                    .thenApply(in -> in.readRaw(length));
        }
    }

    static CompletableFuture<WireWriter> serve(byte type, WireReader in, WireWriter out, StagingDisk disk) {
        return switch (type) {
            case STATUS ->
                disk.status(in.readBoolean())
                        .thenApply(status -> out.writeString(status.rack())
                                .writeLong(status.roomBytes())
                                .writeBoolean(status.isLeaving())
                                .writeList(status.objectIds(), WireWriter::writeUnsigned));
            case WRITE ->
                disk.write(in.readLong(), in.readLong(), in.readLong(), List.of(in.readRaw(in.remaining())))
                        .thenApply(done -> out);
            default ->
                disk.read(in.readLong(), in.readLong(), in.readInt()).thenApply(bytes -> out.writeRaw(List.of(bytes)));
        };
    }
}
