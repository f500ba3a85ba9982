// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.partition.HeaderCountGuard;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.Deserializer.UnknownRecordTypeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays a partition of a coordinator's topic, from its start to its high watermark, into the newly elected coordinator. Reads do not
 * block; records are replayed on the executor passed to the constructor. A failed read is retried while this broker leads the partition,
 * because Kafka's coordinator would abandon the partition until the next election.
 *
 * <p>A load whose term has ended stops and never completes. Kafka's coordinator would mistake its result for that of the next term's load:
 * it would serve nothing after a failure, and partially loaded state after a success.
 *
 * @param <T> the coordinator's records
 */
public final class LogCoordinatorLoader<T> implements CoordinatorLoader<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LogCoordinatorLoader.class);

    /** How much one read asks for; large enough for few round trips to the object store, small beside the heap. */
    private static final int READ_BYTES = 4 << 20;

    private static final Backoff BACKOFF = new Backoff(100, 5_000);

    private final CoordinatorElections elections;
    private final Executor executor;
    private final Scheduler scheduler;
    private final Time time;
    private final Deserializer<T> records;
    private volatile boolean closed;

    public LogCoordinatorLoader(
            CoordinatorElections elections,
            Deserializer<T> records,
            Executor executor,
            Scheduler scheduler,
            Time time) {
        this.elections = elections;
        this.records = records;
        this.executor = executor;
        this.scheduler = scheduler;
        this.time = time;
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition partition, CoordinatorPlayback<T> coordinator) {
        Load load = new Load(elections.nextToLoad(partition.partition()), coordinator, time.milliseconds());
        load.next(load.log.logStartOffset());
        return load.done;
    }

    @Override
    public void close() {
        closed = true;
    }

    /** One partition's replay; each step is run by one thread at a time and ordered by the reads' futures. */
    private final class Load {
        private final CoordinatorTerm term;
        private final PartitionLog log;
        private final CoordinatorPlayback<T> coordinator;
        private final long startMs;
        private final long endOffset;
        private final CompletableFuture<LoadSummary> done = new CompletableFuture<>();
        private int failures;
        private boolean hasPassedGap;
        private long startedReplayMs = -1;
        private long recordCount;
        private long sizeBytes;

        Load(CoordinatorTerm term, CoordinatorPlayback<T> coordinator, long startMs) {
            this.term = term;
            this.log = term.log();
            this.coordinator = coordinator;
            this.startMs = startMs;
            this.endOffset = log.highWatermark();
        }

        /** Reads on from {@code offset}, or ends. Never recurses: each replay is a task of its own on the executor. */
        void next(long offset) {
            if (closed || term.isOver()) {
                return;
            }
            log.read(offset, READ_BYTES, endOffset, true).whenComplete((read, error) -> {
                if (error == null) {
                    run(() -> step(offset, read));
                } else {
                    repeat(offset, error);
                }
            });
        }

        private void repeat(long offset, Throwable error) {
            if (closed || term.isOver()) {
                return;
            }
            long pauseMs = BACKOFF.delayMs(++failures);
            LOG.warn(
                    "Failed to read {} at offset {} while loading its coordinator; retrying in {} ms: {}",
                    log.id(),
                    offset,
                    pauseMs,
                    FreshetException.unwrap(error).getMessage());
            scheduler.schedule(pauseMs, () -> run(() -> next(offset)));
        }

        /** Runs the task on the executor. An exception from the task, or its rejection by a stopped executor, ends the load. */
        private void run(Runnable task) {
            try {
                executor.execute(() -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                });
            } catch (RejectedExecutionException e) {
                fail(e);
            }
        }

        private void step(long offset, StreamRead read) {
            if (startedReplayMs < 0) {
                startedReplayMs = time.milliseconds();
            }
            failures = 0;
            long nextOffset;
            try {
                nextOffset = replay(offset, read);
            } finally {
                read.release();
            }
            if (!closed && (nextOffset == offset || nextOffset >= endOffset)) {
                finish();
            } else {
                next(nextOffset);
            }
        }

        /** Kafka logs each failure as an error, which an interruption by a shutdown is not. */
        private void fail(Throwable error) {
            if (!closed) {
                log.noteFailure(error);
                term.unlessOver(() -> done.completeExceptionally(error));
                elections.onLoaded(term);
            }
        }

        private void finish() {
            if (endOffset > 0) {
                coordinator.updateLastWrittenOffset(endOffset);
                coordinator.updateLastCommittedOffset(endOffset);
            }
            long endMs = time.milliseconds();
            LoadSummary summary = new LoadSummary(startMs, endMs, startedReplayMs - startMs, recordCount, sizeBytes);
            term.unlessOver(() -> done.complete(summary));
            elections.onLoaded(term);
        }

        /** Replays all batches of {@code read}; returns the offset after the last, {@code offset} if there was none. */
        private long replay(long offset, StreamRead read) {
            long nextOffset = offset;
            for (SharedBytes bytes : read.batches()) {
                sizeBytes += bytes.sizeBytes();
                for (MutableRecordBatch batch :
                        MemoryRecords.readableRecords(bytes.view()).batches()) {
                    hasPassedGap |= batch.baseOffset() > nextOffset;
                    replay(HeaderCountGuard.withoutExcess(batch));
                    nextOffset = batch.nextOffset();
                }
            }
            return nextOffset;
        }

        private void replay(RecordBatch batch) {
            for (Record record : batch) {
                recordCount++;
                if (batch.isControlBatch()) {
                    replayMarker(batch, record);
                } else {
                    replay(batch, record);
                }
            }
        }

        private void replayMarker(RecordBatch batch, Record record) {
            ControlRecordType type = ControlRecordType.parse(record.key());
            if (type == ControlRecordType.COMMIT || type == ControlRecordType.ABORT) {
                coordinator.replayEndTransactionMarker(
                        batch.producerId(),
                        batch.producerEpoch(),
                        type == ControlRecordType.COMMIT ? TransactionResult.COMMIT : TransactionResult.ABORT);
            }
        }

        private void replay(RecordBatch batch, Record record) {
            T parsed;
            try {
                parsed = records.deserialize(record.key(), record.value());
            } catch (UnknownRecordTypeException e) {
                LOG.warn(
                        "Skipping a record of unknown type {} at offset {} of {}. It was written by a newer version,"
                                + " and the state it contains is not loaded.",
                        e.unknownType(),
                        record.offset(),
                        log.id());
                return;
            }
            try {
                coordinator.replay(record.offset(), batch.producerId(), batch.producerEpoch(), parsed);
            } catch (IllegalStateException | ApiException e) {
                if (!hasPassedGap) {
                    throw e;
                }
                LOG.warn(
                        "Skipping the record at offset {} of {}, because it depends on records that are no longer in the log: {}",
                        record.offset(),
                        log.id(),
                        e.getMessage());
            }
        }
    }
}
