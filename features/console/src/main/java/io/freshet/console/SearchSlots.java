// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Limits concurrent record searches, each of which holds up to a page of memory. A few more wait for their turn. Thread-safe. */
final class SearchSlots {
    private static final int MAX_WAITING = 16;
    private static final long HEAP_BYTES_PER_SLOT = 256L << 20;

    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int free;

    SearchSlots(int count) {
        this.free = count;
    }

    /** One to four slots, depending on the heap. */
    static SearchSlots forHeap() {
        return new SearchSlots((int)
                Math.max(1, Math.min(4, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_SLOT)));
    }

    /** Fails with THROTTLED if too many searches are waiting. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> search) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (this) {
            if (free > 0) {
                free--;
                turn.complete(null);
            } else if (waiting.size() < MAX_WAITING) {
                waiting.add(turn);
            } else {
                return CompletableFuture.failedFuture(
                        new FreshetException(ErrorKind.THROTTLED, "Too many record searches are in progress; retry"));
            }
        }
        CompletableFuture<T> result = turn.thenCompose(granted -> search.get());
        // Return a copy, so that a caller that abandons it neither frees the slot early nor prevents its release.
        return result.whenComplete((value, error) -> release()).copy();
    }

    private void release() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                free++;
                return;
            }
        }
        next.complete(null);
    }
}
