// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import io.freshet.broker.console.RecordRows.Found;
import io.freshet.broker.console.RecordRows.Row;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Looks through partitions that this broker leads. A search that has looked at enough for its time or bytes stops and says how far it came;
 * whoever wants more goes on from there. Safe for use by many threads.
 */
record RecordSearch(Executor executor, Clock clock) {
    private static final long BUDGET_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long BUDGET_BYTES = 64L << 20;
    private static final int READ_BYTES = 512 << 10;
    private static final int AT_ONCE = 4;
    /** Offsets that a search backwards takes at a time when it may have to look at many. */
    private static final int WINDOW = 5_000;

    /** What is looked for, in each partition until then, up to so many bytes and among so many of the newest offsets. */
    private record Task(RecordQuery query, Payloads payloads, long deadlineNs, long maxBytes, long maxOffsets) {}

    /** The matching records of {@code partitions}; of each partition as many as the whole may have. */
    CompletableFuture<RecordRows.Page> find(
            Collection<? extends PartitionQueries> partitions, RecordQuery query, Payloads payloads) {
        Queue<PartitionQueries> open = new ConcurrentLinkedQueue<>(partitions);
        Queue<Found> found = new ConcurrentLinkedQueue<>();
        long share = query.isLatest() ? LiveShare.of(partitions, query) : Long.MAX_VALUE;
        long deadlineNs = clock.nanoTime() + BUDGET_NS;
        long bytesEach = Math.max(READ_BYTES, BUDGET_BYTES / Math.max(1, partitions.size()));
        CompletableFuture<?>[] chains = new CompletableFuture<?>[Math.min(AT_ONCE, partitions.size())];
        for (int i = 0; i < chains.length; i++) {
            chains[i] = next(open, found, new Task(query, payloads, deadlineNs, bytesEach, share));
        }
        return CompletableFuture.allOf(chains).thenApply(done -> new RecordRows.Page(List.copyOf(found)));
    }

    private CompletableFuture<Void> next(Queue<PartitionQueries> open, Queue<Found> found, Task task) {
        PartitionQueries log = open.poll();
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        return start(log, task.query)
                .thenCompose(at -> new Look(log, task, at).run())
                .thenAccept(found::add)
                .thenComposeAsync(done -> next(open, found, task), executor);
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

    /** A look through one partition. */
    private final class Look {
        private final PartitionQueries log;
        private final Task task;
        private final RecordQuery query;
        private final long startOffset;
        private final long endOffset;
        private final long skipped;
        /** What was looked at, from {@code from} inclusive to {@code to} exclusive. */
        private long from;

        private long to;
        private long bytes;
        /** After the last record that was found and is left for the next page. */
        private long droppedEnd;

        private List<Row> rows = new ArrayList<>();

        Look(PartitionQueries log, Task task, long at) {
            this.log = log;
            this.task = task;
            this.query = task.query;
            this.startOffset = log.logStartOffset();
            this.endOffset = Math.max(startOffset, log.highWatermark());
            long begin = Math.max(startOffset, Math.min(at, endOffset));
            this.from = query.isLatest() ? Math.max(begin, endOffset - task.maxOffsets) : begin;
            this.skipped = from - begin;
            this.to = from;
        }

        CompletableFuture<Found> run() {
            return (query.isBackwards() ? backwards() : forwards()).thenApply(done -> found());
        }

        private Found found() {
            return new Found(log.id().partition(), startOffset, endOffset, from, to, bytes, skipped, rows);
        }

        private boolean isEnough() {
            return rows.size() >= query.limit() || bytes >= task.maxBytes || clock.nanoTime() - task.deadlineNs >= 0;
        }

        private CompletableFuture<Void> forwards() {
            if (to >= endOffset || isEnough()) {
                return CompletableFuture.completedFuture(null);
            }
            return read(to, endOffset, rows).thenCompose(next -> {
                to = next;
                return forwards();
            });
        }

        /** Window by window towards the log start; the rows of an earlier window go before those of later ones. */
        private CompletableFuture<Void> backwards() {
            if (from <= startOffset || isEnough()) {
                return CompletableFuture.completedFuture(null);
            }
            long width = query.hasFilter() ? WINDOW : query.limit() - rows.size();
            long begin = Math.max(startOffset, from - width);
            List<Row> earlier = new ArrayList<>();
            return window(begin, from, earlier).thenCompose(done -> {
                from = Math.max(begin, droppedEnd);
                earlier.addAll(rows);
                rows = earlier;
                return backwards();
            });
        }

        private CompletableFuture<Void> window(long offset, long end, List<Row> into) {
            return offset >= end
                    ? CompletableFuture.completedFuture(null)
                    : read(offset, end, into).thenCompose(next -> window(next, end, into));
        }

        /**
         * Reads some batches and gives the offset after what was looked at, at most {@code end}. A partition can be read up to the end of a
         * batch only, which {@code end} need not be.
         */
        private CompletableFuture<Long> read(long offset, long end, List<Row> into) {
            return log.read(offset, READ_BYTES, endOffset, true)
                    .thenApplyAsync(read -> take(read, offset, end, into), executor);
        }

        private long take(StreamRead read, long offset, long end, List<Row> into) {
            try {
                bytes += read.sizeBytes();
                long next = read.batches().isEmpty() ? Math.min(end, Math.max(read.endOffset(), offset)) : offset;
                for (SharedBytes part : read.batches()) {
                    for (MutableRecordBatch batch :
                            MemoryRecords.readableRecords(part.view()).batches()) {
                        if (!batch.isControlBatch() && !take(batch, offset, end, into)) {
                            return into.get(into.size() - 1).offset() + 1;
                        }
                        next = Math.max(next, Math.min(end, batch.nextOffset()));
                    }
                }
                return next > offset ? next : end; // nothing is left before the end
            } finally {
                read.release();
            }
        }

        /** False if there are enough rows; a search backwards wants the last ones of its window instead. */
        private boolean take(MutableRecordBatch batch, long offset, long end, List<Row> into) {
            try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.create())) {
                while (records.hasNext()) {
                    Record record = records.next();
                    if (record.offset() >= offset && record.offset() < end && query.matches(record)) {
                        into.add(RecordRows.row(log.id().partition(), record, task.payloads, query.maxBytes()));
                        if (query.isBackwards() && into.size() + rows.size() > query.limit()) {
                            droppedEnd = into.remove(0).offset() + 1;
                        } else if (!query.isBackwards() && into.size() >= query.limit()) {
                            return false;
                        }
                    }
                }
            }
            return true;
        }
    }
}
