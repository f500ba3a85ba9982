// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.freshet.common.buffer.SharedBytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A request on a connection. Exactly one of {@link #respond}, {@link #respondNothing} and {@link #disconnect} must be called, from any
 * thread. The front end sends responses in request order and then releases the request's frame.
 */
public interface KafkaRequest extends Caller {
    RequestHeader header();

    /** The parsed body; record data in it are views of the frame. */
    AbstractRequest body();

    @Override
    default String requestName() {
        return header().apiKey().name;
    }

    @Override
    default SecurityProtocol securityProtocol() {
        return context().securityProtocol;
    }

    /** An id of the connection, unique in this process; as Kafka's connection id. */
    String connectionId();

    /** The request context for Kafka's server classes, including the software information that the client reported. */
    RequestContext context();

    /** Nanoseconds on the monotonic clock when the frame was complete. */
    long receivedNanos();

    /**
     * {@code part}, a view of this request's frame such as a produce request's records, as bytes that stay valid while
     * references are held. The caller owns the returned reference.
     */
    SharedBytes retainedPart(ByteBuffer part);

    /**
     * Separates a bulk transfer between nodes from the requests of clients. Its frame stops counting against any memory, so the handler
     * must bound such requests itself. Its connection moves to a separate event loop, and reads further frames into separate memory.
     * Called by the handler, after the authorization and before it responds.
     *
     * @param maxFrameBytes the connection's limit from now on
     */
    default void markAsBulk(int maxFrameBytes) {}

    /** The account for the records of the response. The front end closes it. */
    default ResponseMemory.Account responseMemory() {
        return ResponseMemory.unlimited();
    }

    /** Where the handler reports the causes of failures. */
    default RequestWatch watch() {
        return RequestWatch.NONE;
    }

    /** Reports what the client waits for, once for each path that a part of the request takes. Called before responding. */
    default void writes(WriteKind kind) {}

    /** Sends the response. {@link SlicedRecords} in it are released when they are written or the connection closes. */
    void respond(AbstractResponse response);

    /**
     * Completes a request that has no response (acks=0). Later produce requests on the connection proceed immediately; other requests wait
     * for {@code effect}, so that they see the records. If {@code effect} fails, the connection is closed.
     */
    void respondNothing(CompletableFuture<?> effect);

    /** The connection starts no new requests for this long; those in progress still complete. Called before responding. */
    void pause(long ms);

    /** Runs {@code action}, which must not block, when the connection has ended; at once if it has. */
    void whenDisconnected(Runnable action);

    /** Whether the connection is known to have ended. */
    default boolean isDisconnected() {
        return false;
    }

    /** Closes the connection without a response. */
    void disconnect(String reason);

    /**
     * Runs {@code task}, which must not block, on the connection's event loop. The calling thread runs it if it is that event loop, or if
     * the request has none.
     */
    default void runOnEventLoop(Runnable task) {
        task.run();
    }

    /** Runs {@code task} on a thread that may check permissions: the calling thread, unless the authorizer is a plugin. */
    default void resume(Runnable task) {
        task.run();
    }

    /** Runs the request's handler on the calling worker thread, and counts its time against the client's quota. Called at most once. */
    default void runMetered(Runnable handler) {
        handler.run();
    }

    /** The client's availability zone; empty if it is unknown. */
    default String clientZone() {
        return "";
    }

    /** Whether another broker has received the request from the client and passed it on. */
    default boolean isRelayed() {
        return false;
    }

    /** Whether the client's requests can start to arrive through another broker without a change of leader. */
    default boolean mayChangePath() {
        return isRelayed() || !clientZone().isEmpty();
    }

    /** Counts partitions of one topic that are to be created or deleted; false, and not counted, if the client's quota is used up. */
    default boolean mayChangePartitions(int count) {
        return true;
    }
}
