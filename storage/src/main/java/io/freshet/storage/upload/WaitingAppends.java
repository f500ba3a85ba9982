// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.runtime.Scheduler;
import io.freshet.storage.tail.StreamTail;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Acknowledges appends that were committed while they waited for a WAL whose stores are unavailable. They keep their offsets, so a copy
 * that reaches the WAL later is a record that has already been uploaded.
 */
final class WaitingAppends {
    private static final long POLL_MS = 10;

    private WaitingAppends() {}

    static boolean existIn(List<SegmentRun> runs) {
        return runs.stream().anyMatch(WaitingAppends::isWaiting);
    }

    /** Completes when every append of the committed {@code runs} has been acknowledged, or has failed with its WAL. */
    static CompletableFuture<Void> acknowledge(List<SegmentRun> runs, Scheduler scheduler) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        poll(runs, scheduler, done);
        return done;
    }

    /** Appends that were held for another lane are written to it first, and may be followed by more for the unavailable one. */
    private static void poll(List<SegmentRun> runs, Scheduler scheduler, CompletableFuture<Void> done) {
        List<SegmentRun> waiting =
                runs.stream().filter(WaitingAppends::isWaiting).toList();
        if (waiting.isEmpty()) {
            done.complete(null);
            return;
        }
        scheduler.schedule(POLL_MS, () -> poll(waiting, scheduler, done));
        waiting.forEach(run -> run.tail().acknowledgeUploaded(run.run().endOffset()));
    }

    private static boolean isWaiting(SegmentRun run) {
        StreamTail tail = run.tail();
        long endOffset = run.run().endOffset();
        return tail.durableEndOffset() < endOffset && tail.endOffset() >= endOffset;
    }
}
