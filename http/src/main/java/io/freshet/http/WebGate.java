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
    WebGate OPEN = request -> CompletableFuture.completedFuture(Passage.of(request));

    /** May complete on any thread. */
    CompletionStage<Passage> admit(WebRequest request);

    /**
     * @param request as the handler receives it, with the authenticated user
     * @param refusal the response if the request is rejected
     */
    record Passage(WebRequest request, @Nullable WebReply refusal) {
        public static Passage of(WebRequest request) {
            return new Passage(request, null);
        }
    }
}
