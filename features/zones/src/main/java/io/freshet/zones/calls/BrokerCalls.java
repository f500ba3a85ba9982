// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.calls;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Binary requests between brokers. Each subject has its own connection to a broker, on which requests start and responses arrive in
 * the order of the calls. A request whose call has failed may still arrive, even after later ones. Thread-safe; no method, handler or
 * continuation may block.
 */
public interface BrokerCalls {
    /** What a request is about. Its number is sent, and never changes. */
    enum Subject {
        RELAY(0),
        WATCH(1),
        LOCATE(2),
        FORWARD(3),
        PING(4),
        QUOTA(5);

        final byte number;

        Subject(int number) {
            this.number = (byte) number;
        }
    }

    /** Serves the requests of one subject. */
    interface Handler {
        /** @param request valid until the result completes */
        CompletableFuture<ByteBuffer> handle(ByteBuffer request);
    }

    /**
     * Fails with the kind and message of the handler's {@link io.freshet.common.FreshetException}, with UNAVAILABLE if the request was
     * not sent, or with INDETERMINATE if the connection was lost or no response arrived within 10 seconds.
     */
    CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request);

    void serve(Subject subject, Handler handler);
}
