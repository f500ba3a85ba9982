// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import java.util.concurrent.CompletableFuture;

/** Tests whether a listener of one broker registration accepts connections. */
public interface ListenerProbe {
    /** The outcome of one connection attempt. */
    enum Result {
        ACCEPTED,
        /** The host responded that nothing listens on the port. */
        REFUSED,
        /** A timeout or any other failure that leaves the state of the process unknown. */
        UNKNOWN
    }

    /** Opens a connection and closes it. Does not block, and the future never fails. The caller makes one attempt at a time. */
    CompletableFuture<Result> connect();
}
