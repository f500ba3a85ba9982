// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.freshet.common.buffer.SharedBytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * One request of one connection. Exactly one of {@link #respond}, {@link #respondNothing} and {@link #disconnect} must be
 * called, from any thread; the front end sends answers in request order and releases the request's frame afterwards.
 */
public interface KafkaRequest extends Caller {
    RequestHeader header();

    /** The parsed body; record data in it are views of the frame. */
    AbstractRequest body();

    @Override
    default String requestName() {
        return header().apiKey().name;
    }

    /** An id of the connection, unique in this process; as Kafka's connection id. */
    String connectionId();

    /** The request as Kafka's own server classes take it, with what the client has told of its software. */
    RequestContext context();

    /** Nanoseconds on the monotonic clock when the frame was complete. */
    long receivedNanos();

    /**
     * {@code part}, a view of this request's frame such as a produce request's records, as bytes that stay valid while
     * references are held. The caller owns the returned reference.
     */
    SharedBytes retainedPart(ByteBuffer part);

    /** Sends the answer. Record data given as {@link SlicedRecords} are released when written or when the connection is gone. */
    void respond(AbstractResponse response);

    /**
     * Ends a request that has no answer (acks=0). The connection's next produces go on at once; its other requests wait for
     * {@code effect}, so that they see the records. If {@code effect} fails, the connection is closed.
     */
    void respondNothing(CompletableFuture<?> effect);

    /** The connection begins no other request for so long; those that have begun are answered. Called before the answer. */
    void pause(long ms);

    /** Runs {@code action}, which must not block, when the connection has ended; at once if it has. */
    void whenDisconnected(Runnable action);

    /** Closes the connection without an answer. */
    void disconnect(String reason);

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
