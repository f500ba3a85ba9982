// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.protocol.KafkaRequest;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.ErrorCodes;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.StagingDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;

/** The requests to a node's {@link Replica}, in both directions; see wal/design/formats.md. */
final class ReplicaProtocol {
    /** More than the largest slot. */
    static final int MAX_MESSAGE_BYTES = 129 << 20;

    private static final byte STATUS = 0;
    private static final byte PUT = 1;
    private static final byte LIST = 2;
    private static final byte READ = 3;
    private static final byte GREETING = 4;
    private static final byte CHECK_FENCE = 20;
    private static final byte COPY = 21;
    private static final byte NO_ERROR = 0;
    private static final List<Replica.Standing> STANDINGS = List.of(
            Replica.Standing.CURRENT, Replica.Standing.RESTARTED, Replica.Standing.LOST, Replica.Standing.VERIFIED);

    private ReplicaProtocol() {}

    /** The first request on a connection to an inter-broker listener. It is small, and exempts the connection from the limits of clients. */
    static AbstractRequest.Builder<?> greeting(String clusterId, int nodeId) {
        return EnvelopeProtocol.WAL_REPLICA.gather(
                List.of(header(GREETING, clusterId, nodeId).written()));
    }

    private static WireWriter header(byte type, String clusterId, int nodeId) {
        return new WireWriter().writeByte(type).writeString(clusterId).writeInt(nodeId);
    }

    /** Sends a request, and completes with the response. */
    interface Connection {
        CompletableFuture<ByteBuffer> send(List<ByteBuffer> request);
    }

    /**
     * The replica of another node. Responses keep their order, so reads have their own connection, where they delay no put. So have the
     * requests that need not wait for the disk.
     */
    record Client(String clusterId, int nodeId, Connection writes, Connection reads, Connection checks)
            implements Replica {
        @Override
        public CompletableFuture<Status> status() {
            return call(
                    checks,
                    List.of(request(STATUS).written()),
                    in -> new Status(
                            in.readString(),
                            in.readString(),
                            in.readBoolean(),
                            in.remaining() > 0 && in.readBoolean()));
        }

        @Override
        public CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body) {
            return write(PUT, wal, slot, body);
        }

        @Override
        public CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body) {
            return write(COPY, wal, slot, body);
        }

        private CompletableFuture<Void> write(byte type, Key wal, long slot, List<ByteBuffer> body) {
            List<ByteBuffer> parts = new ArrayList<>(body.size() + 1);
            parts.add(request(type, wal).writeLong(slot).written());
            parts.addAll(body);
            return writes.send(parts).thenAccept(Client::result);
        }

        @Override
        public CompletableFuture<Void> checkFence(Key wal) {
            return checks.send(List.of(request(CHECK_FENCE, wal).written())).thenAccept(Client::result);
        }

        @Override
        public CompletableFuture<Contents> list(Key wal, boolean fences) {
            return call(
                    reads,
                    List.of(request(LIST, wal).writeBoolean(fences).written()),
                    in -> new Contents(
                            STANDINGS.get(in.readByte()),
                            in.readMap(WireReader::readUnsigned, WireReader::readUnsigned),
                            in.remaining() > 0 ? in.readUnsigned() : 0));
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
            return call(reads, List.of(request(READ, wal).writeLong(slot).written()), in -> in.readRaw(in.remaining()));
        }

        @Override
        public StagingDisk staging() {
            return new StagingProtocol.Client((type, fields, body) -> {
                List<ByteBuffer> parts = new ArrayList<>(body);
                parts.add(0, fields.apply(request(type)).written());
                return reads.send(parts).thenApply(Client::result);
            });
        }

        WireWriter request(byte type) {
            return header(type, clusterId, nodeId);
        }

        private WireWriter request(byte type, Key wal) {
            return request(type)
                    .writeInt(wal.brokerId())
                    .writeLong(wal.walEpoch())
                    .writeString(wal.mark());
        }

        static <T> CompletableFuture<T> call(
                Connection connection, List<ByteBuffer> request, Function<WireReader, T> decoder) {
            return connection.send(request).thenApply(response -> decoder.apply(result(response)));
        }

        private static WireReader result(ByteBuffer response) {
            WireReader in = new WireReader("response of a WAL replica", response);
            byte error = in.readByte();
            if (error != NO_ERROR) {
                throw new FreshetException(ErrorCodes.kindOf(error), in.readString());
            }
            return in;
        }
    }

    /** Serves the replica of this node. */
    record Service(String clusterId, int nodeId, Replica replica, CheckpointHolder checkpoints) {
        /** Handles an authorized envelope of this protocol. Slots take neither the memory nor the threads of other requests. */
        CompletableFuture<ByteBuffer> serve(KafkaRequest request) {
            request.markAsBulk(MAX_MESSAGE_BYTES);
            return handle(EnvelopeProtocol.WAL_REPLICA.unwrap((EnvelopeRequest) request.body()));
        }

        /** Never fails. The request must not change until the response is complete. */
        CompletableFuture<ByteBuffer> handle(ByteBuffer request) {
            return RetryLoop.start(() -> dispatch(new WireReader("request to a WAL replica", request)))
                    .handle((out, error) -> (error == null ? out : failure(FreshetException.of(error))).written());
        }

        private CompletableFuture<WireWriter> dispatch(WireReader in) {
            byte type = in.readByte();
            if (!in.readString().equals(clusterId) || in.readInt() != nodeId) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The node's address leads to node " + nodeId + " of cluster " + clusterId
                                + "; check the advertised listeners");
            }
            WireWriter out = new WireWriter().writeByte(NO_ERROR);
            return switch (type) {
                case STATUS ->
                    replica.status()
                            .thenApply(status -> out.writeString(status.mark())
                                    .writeString(status.rack())
                                    .writeBoolean(status.isSaturated())
                                    .writeBoolean(status.isLeaving()));
                case PUT ->
                    replica.put(key(in), in.readLong(), List.of(in.readRaw(in.remaining())))
                            .thenApply(done -> out);
                case CHECK_FENCE -> replica.checkFence(key(in)).thenApply(done -> out);
                case COPY ->
                    replica.copy(key(in), in.readLong(), List.of(in.readRaw(in.remaining())))
                            .thenApply(done -> out);
                case LIST ->
                    replica.list(key(in), in.readBoolean())
                            .thenApply(contents -> out.writeByte(STANDINGS.indexOf(contents.standing()))
                                    .writeMap(contents.sizes(), WireWriter::writeUnsigned, WireWriter::writeUnsigned)
                                    .writeUnsigned(contents.fencedMs()));
                case CheckpointProtocol.PUT, CheckpointProtocol.GET ->
                    CheckpointProtocol.serve(type, in, out, checkpoints);
                case READ -> replica.read(key(in), in.readLong()).thenApply(bytes -> out.writeRaw(List.of(bytes)));
                case StagingProtocol.STATUS, StagingProtocol.WRITE, StagingProtocol.READ ->
                    StagingProtocol.serve(type, in, out, replica.staging());
                case GREETING -> CompletableFuture.completedFuture(out);
                default -> throw in.damaged("has the unknown type " + type);
            };
        }

        private static Replica.Key key(WireReader in) {
            return new Replica.Key(in.readInt(), in.readLong(), in.readString());
        }

        private static WireWriter failure(FreshetException error) {
            return new WireWriter()
                    .writeByte(ErrorCodes.codeOf(error.kind()))
                    .writeString(String.valueOf(error.getMessage()));
        }
    }
}
