// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Runs the writers of one commit, and waits for their results for a bounded time. Used once, by one thread. */
final class WriteResultCollector {
    /** The least time that the others have to complete their files once one writer has. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** For the first result, after the writers were asked to finish. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Writers writers;
    private final Clock clock;
    private final BiConsumer<Writers.Writer, String> onFailure;
    private final List<Writers.Writer> running = new ArrayList<>();
    private final Map<Writers.Writer, WriteResult> results = new LinkedHashMap<>();
    private boolean mustFinish;
    private long lastResultNanos;

    WriteResultCollector(Writers writers, Clock clock, BiConsumer<Writers.Writer, String> onFailure) {
        this.writers = writers;
        this.clock = clock;
        this.onFailure = onFailure;
    }

    /** Returns the results that arrive in time. All writers finish when one must, so that none of them idles and no partition stays behind. */
    Map<Writers.Writer, WriteResult> run(
            Map<Writers.Writer, WriteTask> tasks, Duration length, BooleanSupplier isStopped) {
        long beganNanos = clock.nanoTime();
        running.addAll(tasks.keySet());
        tasks.forEach((writer, task) -> attempt(writer, () -> writer.start(task)));
        while (poll() && !mustFinish && !isStopped.getAsBoolean() && clock.nanoTime() - beganNanos < length.toNanos()) {
            writers.await();
        }
        finish(results.isEmpty() ? 0 : lastResultNanos - beganNanos);
        return results;
    }

    /** @param earlierNanos how long the writers that have already delivered took, which includes completing their files */
    private void finish(long earlierNanos) {
        List.copyOf(running).forEach(writer -> attempt(writer, writer::finish));
        long requestedNanos = clock.nanoTime();
        int earlierResults = results.size();
        long limitNanos = MAX_WAIT_NANOS;
        while (poll() && clock.nanoTime() - requestedNanos < limitNanos) {
            // Completing files can be slow for all writers. The first one to manage it shows how long it should take.
            if (results.size() > earlierResults || (results.size() > 0 && running.size() == 1)) {
                long neededNanos = results.size() > earlierResults ? clock.nanoTime() - requestedNanos : earlierNanos;
                limitNanos = Math.min(limitNanos, GRACE_NANOS + 2 * neededNanos);
            }
            writers.await();
        }
        running.forEach(writer -> onFailure.accept(writer, "it did not complete its files in time"));
    }

    /** Returns whether a writer is still running. */
    private boolean poll() {
        for (Writers.Writer writer : List.copyOf(running)) {
            attempt(writer, () -> {
                Optional<WriteResult> result = writer.poll();
                if (result.isPresent()) {
                    running.remove(writer);
                    results.put(writer, result.get());
                    lastResultNanos = clock.nanoTime();
                    mustFinish |= result.get().ending() != WriteResult.Ending.DONE;
                }
            });
        }
        return !running.isEmpty();
    }

    private void attempt(Writers.Writer writer, Runnable call) {
        try {
            call.run();
        } catch (FreshetException e) {
            running.remove(writer);
            mustFinish = true;
            onFailure.accept(writer, String.valueOf(e.getMessage()));
        }
    }
}
