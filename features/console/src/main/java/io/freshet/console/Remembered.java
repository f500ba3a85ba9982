// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An answer that is asked for again when somebody wants it and it is some seconds old. Meanwhile the old one serves, unless it is a minute
 * old: so pages come from memory, and a cluster that nobody looks at is asked nothing. What takes long is asked for more seldom, so that
 * big clusters and busy machines spend no more on it than others. Safe for use by many threads.
 */
final class Remembered<T> {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(3);
    /** An answer serves for so many times as long as it took. */
    private static final int SHARE = 20;

    private static final long LONGEST_FRESH_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long OLD_NS = TimeUnit.SECONDS.toNanos(60);

    private final Supplier<CompletableFuture<T>> source;
    private final Clock clock;
    private @Nullable CompletableFuture<T> known;
    private @Nullable CompletableFuture<T> asked;
    private long knownAtNs;
    private long freshNs = FRESH_NS;

    Remembered(Supplier<CompletableFuture<T>> source, Clock clock) {
        this.source = source;
        this.clock = clock;
    }

    CompletableFuture<T> get() {
        CompletableFuture<T> answer;
        synchronized (this) {
            long ageNs = known == null ? Long.MAX_VALUE : clock.nanoTime() - knownAtNs;
            if (known != null && (ageNs < freshNs || (asked != null && ageNs < OLD_NS))) {
                return known;
            }
            if (asked != null) {
                return asked;
            }
            answer = new CompletableFuture<>();
            asked = answer;
            if (known != null && ageNs < OLD_NS) {
                CompletableFuture<T> old = known;
                ask(answer);
                return answer.isDone() ? answer : old;
            }
        }
        ask(answer);
        return answer;
    }

    private void ask(CompletableFuture<T> answer) {
        long beginNs = clock.nanoTime();
        CompletableFuture<T> made;
        try {
            made = source.get();
        } catch (RuntimeException e) {
            made = CompletableFuture.failedFuture(e);
        }
        made.whenComplete((value, error) -> {
            synchronized (this) {
                asked = null;
                if (error == null) {
                    known = answer;
                    knownAtNs = clock.nanoTime();
                    freshNs = Math.max(FRESH_NS, Math.min(LONGEST_FRESH_NS, SHARE * (knownAtNs - beginNs)));
                }
            }
            if (error == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(error);
            }
        });
    }
}
