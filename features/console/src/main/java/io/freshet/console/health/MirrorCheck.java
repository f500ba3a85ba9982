// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports a metadata mirror that is not being written. A leader measures the delay only from its election, so an earlier beginning is taken
 * from the event of the problem. Thread-safe.
 *
 * @param delayMs queries the leader
 * @param newest the last event with {@link #KEY}
 */
record MirrorCheck(
        Supplier<CompletableFuture<Long>> delayMs, Supplier<Optional<Event>> newest, Clock clock, Scheduler scheduler) {
    static final String KEY = problem(0).key();

    private static final long MAX_DELAY_MS = 10_000;
    private static final long CONFIRMATION_MS = 1_000;
    private static final Pattern SECONDS = Pattern.compile(" for (\\d{1,12}) s\\b");

    CompletableFuture<List<Problem>> problems() {
        Optional<Long> sinceMs =
                newest.get().filter(event -> event.level().equals(Problem.BAD)).map(MirrorCheck::stalledSinceMs);
        return delayMs.get().thenCompose(delay -> {
            CompletableFuture<Boolean> isStalled = delay > 0 && delay < MAX_DELAY_MS && sinceMs.isPresent()
                    ? makesNoProgress(delay)
                    : CompletableFuture.completedFuture(delay >= MAX_DELAY_MS);
            long ageMs = Math.max(delay, sinceMs.map(ms -> clock.wallMs() - ms).orElse(0L));
            return isStalled.thenApply(stalled -> stalled ? List.of(problem(ageMs)) : List.of());
        });
    }

    /** A short delay is either a new leader's, or that of an ordinary write after the outage. */
    private CompletableFuture<Boolean> makesNoProgress(long firstDelayMs) {
        CompletableFuture<Void> later = new CompletableFuture<>();
        scheduler.schedule(CONFIRMATION_MS, () -> later.complete(null));
        return later.thenCompose(nothing -> delayMs.get())
                .thenApply(delay -> delay > firstDelayMs + CONFIRMATION_MS * 9 / 10);
    }

    private static long stalledSinceMs(Event event) {
        Matcher age = SECONDS.matcher(event.text());
        return event.atMs() - (age.find() ? Long.parseLong(age.group(1)) * 1000 : MAX_DELAY_MS);
    }

    private static Problem problem(long ageMs) {
        return Problem.bad(
                "mirror",
                "",
                "The metadata mirror has not been written for " + ageMs / 1000
                        + " s, so a restore or a backup would be incomplete",
                "Check the log of the quorum's leader, and its access to the object store");
    }
}
