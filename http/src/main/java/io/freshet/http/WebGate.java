// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes the requests of one {@link Route} by their heads: the body has not been read yet. Called on the console's event
 * loop: must not block.
 */
@FunctionalInterface
public interface WebGate {
    /** Admits every request without authentication. */
    WebGate OPEN = request -> CompletableFuture.completedFuture(Decision.of(request));

    /** May complete on any thread. */
    CompletionStage<Decision> admit(WebRequest request);

    /**
     * @param request as the handler receives it, with the authenticated user
     * @param rejection the response if the request is rejected
     */
    record Decision(WebRequest request, @Nullable WebResponse rejection) {
        public static Decision of(WebRequest request) {
            return new Decision(request, null);
        }
    }
}
