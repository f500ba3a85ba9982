// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.link.context.LinkContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Waits for a condition without blocking. */
final class Polling {
    private static final long INTERVAL_MS = 100;

    private Polling() {}

    /** Completes with false after the timeout. */
    static CompletableFuture<Boolean> until(LinkContext context, long timeoutMs, BooleanSupplier condition) {
        boolean isMet = condition.getAsBoolean();
        if (isMet || timeoutMs <= 0) {
            return CompletableFuture.completedFuture(isMet);
        }
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        context.broker().services().scheduler().schedule(INTERVAL_MS, () -> pause.complete(true));
        return pause.thenCompose(over -> until(context, timeoutMs - INTERVAL_MS, condition));
    }
}
