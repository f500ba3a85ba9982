// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.console.PartitionSearch.Task;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Searches partitions that this broker leads. A search stops when it has used its time, its bytes or the room of a page, and reports where to
 * continue. Thread-safe.
 *
 * @param isLeased whether this broker may still serve its partitions
 */
record RecordSearch(Executor executor, Clock clock, BooleanSupplier isLeased, SearchSlots slots) {
    private static final long BUDGET_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long BUDGET_BYTES = 64L << 20;
    private static final int AT_ONCE = 4;

    /** One page of the matching records of {@code partitions}. */
    CompletableFuture<RecordRows.Page> find(
            Collection<? extends PartitionQueries> partitions, RecordQuery query, Payloads payloads) {
        return slots.run(() -> search(partitions, query, payloads));
    }

    private CompletableFuture<RecordRows.Page> search(
            Collection<? extends PartitionQueries> partitions, RecordQuery query, Payloads payloads) {
        requireLease();
        Queue<PartitionQueries> open = new ConcurrentLinkedQueue<>(partitions);
        PageRows page = new PageRows(query);
        CompletableFuture<?>[] chains = new CompletableFuture<?>[Math.min(AT_ONCE, partitions.size())];
        Task task = new Task(
                query,
                payloads,
                clock.nanoTime() + BUDGET_NS,
                Math.max(PartitionSearch.READ_BYTES, BUDGET_BYTES / Math.max(1, partitions.size())),
                RecordRows.MAX_PAGE_BYTES / Math.max(1, chains.length),
                query.isLatest() ? LiveShare.of(partitions, query) : Long.MAX_VALUE);
        for (int i = 0; i < chains.length; i++) {
            chains[i] = next(open, page, task);
        }
        return CompletableFuture.allOf(chains).thenApply(done -> {
            requireLease();
            return new RecordRows.Page(page.partitions());
        });
    }

    /** Without its lease, a broker may have lost its partitions, and their new leaders may have other records. */
    private void requireLease() {
        if (!isLeased.getAsBoolean()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The partition leader has lost contact with the metadata quorum and serves no records; retry");
        }
    }

    private CompletableFuture<Void> next(Queue<PartitionQueries> open, PageRows page, Task task) {
        PartitionQueries log = open.poll();
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        return start(log, task.query())
                .thenCompose(at -> new PartitionSearch(log, task, at, executor, clock).run())
                .thenAccept(page::add)
                .thenComposeAsync(done -> next(open, page, task), executor);
    }

    private static CompletableFuture<Long> start(PartitionQueries log, RecordQuery query) {
        long endOffset = log.highWatermark();
        Long known = query.at().get(log.id().partition());
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return switch (query.start()) {
            case NEWEST, END -> CompletableFuture.completedFuture(endOffset);
            case OLDEST -> CompletableFuture.completedFuture(log.logStartOffset());
            case OFFSET -> CompletableFuture.completedFuture(query.startValue());
            case TIME ->
                log.batchAtOrAfterTimestamp(query.startValue(), endOffset).thenApply(base -> base.orElse(endOffset));
        };
    }
}
