// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.rpc.ErrorCodes;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A node's response to a command. */
sealed interface ControllerResponse {
    short DONE = 0;
    short FAILED = 1;
    short REJECTED = 2;
    short NOT_LEADING = 3;
    short UNKNOWN_COMMAND = 4;

    /** Its number on the wire. */
    short status();

    void write(WireWriter out);

    static ControllerResponse read(short status, WireReader in) {
        ControllerResponse response = switch (status) {
            case DONE -> new Done(in.readLong(), in);
            case FAILED -> new Failed(ErrorCodes.kindOf(in.readByte()), in.readString());
            case REJECTED -> new Rejected(in.readShort(), in.readNullableString());
            case NOT_LEADING -> NotLeading.read(in);
            case UNKNOWN_COMMAND -> new UnknownCommand(in.readShort(), in.readString());
            default -> throw in.damaged("has an unknown status " + status);
        };
        if (!(response instanceof Done)) {
            in.requireEnd();
        }
        return response;
    }

    /** Converts {@code error} to a response. */
    static ControllerResponse of(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause instanceof ApiException rejected) {
            return new Rejected(Errors.forException(rejected).code(), rejected.getMessage());
        }
        FreshetException failed = FreshetException.of(cause);
        return new Failed(failed.kind(), String.valueOf(failed.getMessage()));
    }

    /**
     * The command succeeded.
     *
     * @param offset an inclusive upper bound on the log offsets that the command wrote
     * @param result still encoded
     */
    record Done(long offset, WireReader result) implements ControllerResponse {
        @Override
        public short status() {
            return DONE;
        }

        @Override
        public void write(WireWriter out) {
            throw new IllegalStateException("Only the command's type can write its result");
        }
    }

    /** It failed as it would have locally. */
    record Failed(ErrorKind kind, String message) implements ControllerResponse {
        @Override
        public short status() {
            return FAILED;
        }

        @Override
        public void write(WireWriter out) {
            out.writeByte(ErrorCodes.codeOf(kind));
            out.writeString(message);
        }

        FreshetException exception() {
            return new FreshetException(kind, message);
        }
    }

    /** The command was rejected with a Kafka error code. */
    record Rejected(short code, @Nullable String message) implements ControllerResponse {
        @Override
        public short status() {
            return REJECTED;
        }

        @Override
        public void write(WireWriter out) {
            out.writeShort(code);
            out.writeString(message);
        }

        ApiException exception() {
            Errors error = Errors.forCode(code);
            return (error == Errors.NONE ? Errors.UNKNOWN_SERVER_ERROR : error).exception(message);
        }
    }

    /**
     * The node does not lead; nothing was done.
     *
     * @param epoch the newest quorum epoch that it knows
     * @param leader who leads in that epoch, if it knows id and address
     */
    record NotLeading(int epoch, Optional<Node> leader) implements ControllerResponse {
        @Override
        public short status() {
            return NOT_LEADING;
        }

        @Override
        public void write(WireWriter out) {
            out.writeInt(epoch);
            out.writeInt(leader.map(Node::id).orElse(-1));
            out.writeString(leader.map(Node::host).orElse(null));
            out.writeInt(leader.map(Node::port).orElse(-1));
        }

        private static NotLeading read(WireReader in) {
            int epoch = in.readInt();
            int id = in.readInt();
            String host = in.readNullableString();
            int port = in.readInt();
            return new NotLeading(
                    epoch, id < 0 || host == null ? Optional.empty() : Optional.of(new Node(id, host, port)));
        }

        OptionalInt leaderId() {
            return leader.map(node -> OptionalInt.of(node.id())).orElse(OptionalInt.empty());
        }
    }

    /**
     * The node runs a version that does not know the command, or not at this version; nothing was done.
     *
     * @param newestVersion the newest version of this command that it knows; −1 if it knows none
     */
    record UnknownCommand(short newestVersion, String message) implements ControllerResponse {
        @Override
        public short status() {
            return UNKNOWN_COMMAND;
        }

        @Override
        public void write(WireWriter out) {
            out.writeShort(newestVersion);
            out.writeString(message);
        }
    }
}
