// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A request with the route that serves it.
 *
 * @param isKeptAlive whether the connection serves more requests after this one
 */
record Incoming(WebRequest request, Route route, boolean isKeptAlive) {
    private static final WebRequest UNREADABLE =
            new WebRequest("GET", "/", Map.of(), Map.of(), Map.of(), new byte[0], Visitor.local());

    /** A request that could not be parsed. */
    static Incoming unreadable(WebReply reply) {
        return rejected(UNREADABLE, reply);
    }

    /** A request that gets {@code reply} without reaching its route; the connection is closed afterwards. */
    static Incoming rejected(WebRequest request, WebReply reply) {
        return new Incoming(request, Route.open("/*", ignored -> CompletableFuture.completedFuture(reply)), false);
    }

    /** Bytes taken from the {@link BodyBudget}, which are returned with the response. */
    int heldBytes() {
        return request.body().length;
    }

    boolean isHeadOnly() {
        return request.method().equals("HEAD");
    }
}
