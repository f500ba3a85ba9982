// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.concurrent.CompletionStage;

/** Handles the requests of one {@link Route}. Called on the console's event loop: must not block. */
@FunctionalInterface
public interface WebRoute {
    /** May complete on any thread. A failure is logged and results in a 500 response without details. */
    CompletionStage<WebResponse> handle(WebRequest request);
}
