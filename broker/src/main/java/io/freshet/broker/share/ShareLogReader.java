// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.partition.AbortedLookup;
import io.freshet.broker.partition.HeaderCountGuard;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.ResponseMemory;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.share.LogReader;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogReadResult;

/**
 * Reads records for share partitions. Each read is one copy on the heap: Kafka's share partitions look through the records and may
 * drop some or all of them, and know nothing of shared memory that has to be given back. Safe for use by many threads.
 */
final class ShareLogReader implements LogReader {
    private static final int NO_FOLLOWER = -1;

    private final LedPartitions<PartitionQueries> partitions;
    private final ShareLogMetadata facts;
    private final Time time;
    private final UnaryOperator<MemoryRecords> prepare;

    ShareLogReader(LedPartitions<PartitionQueries> partitions, ShareLogMetadata facts, Time time) {
        this(partitions, facts, time, UnaryOperator.identity());
    }

    private ShareLogReader(
            LedPartitions<PartitionQueries> partitions,
            ShareLogMetadata facts,
            Time time,
            UnaryOperator<MemoryRecords> prepare) {
        this.partitions = partitions;
        this.facts = facts;
        this.time = time;
        this.prepare = prepare;
    }

    /** Kafka's dead-letter writer parses whole records, but copies only their keys and values. */
    ShareLogReader forDeadLetters() {
        return new ShareLogReader(partitions, facts, time, HeaderCountGuard::withoutExcess);
    }

    /**
     * Reads no more records than the consumer takes, which may be a hundredth of the bytes that it allows; Kafka rotates the order of
     * partitions. Only the first one with records may exceed its limit, by one batch. What is wrong with one is the result of that one.
     */
    @Override
    public CompletableFuture<LinkedHashMap<TopicIdPartition, LogReadResult>> readAsync(
            FetchParams params,
            Set<TopicIdPartition> wanted,
            Map<TopicIdPartition, Long> offsets,
            Map<TopicIdPartition, Integer> maxBytes,
            boolean readRemote) {
        CompletableFuture<LinkedHashMap<TopicIdPartition, LogReadResult>> all =
                CompletableFuture.completedFuture(new LinkedHashMap<>());
        ResponseMemory.Account memory = ShareFetchParams.memory(params);
        int roomBytes = memory.maxBytes();
        int expectedBytes = Math.max(0, Math.min(roomBytes, params.maxBytes));
        memory.expect(expectedBytes);
        Budget budget = new Budget(ShareFetchParams.recordsToRead(params), roomBytes);
        for (TopicIdPartition id : wanted) {

            CompletableFuture<LogReadResult> one = read(
                            id,
                            offsets.getOrDefault(id, 0L),
                            maxBytes.getOrDefault(id, params.maxBytes),
                            params,
                            budget)
                    .exceptionally(failure -> new LogReadResult(KafkaErrors.recordCodeOf(failure)));
            all = all.thenCombine(one, (results, result) -> {
                results.put(id, result);
                return results;
            });
        }
        return all.whenComplete((results, failure) -> memory.expect(-expectedBytes));
    }

    private record Limits(long offsets, int maxBytes, boolean minOneBatch) {}

    /** The records that one fetch may still read, over all its partitions. Used by the thread that begins the reads. */
    private static final class Budget {
        private final long records;
        private long taken;
        private int roomBytes;

        Budget(long records, int roomBytes) {
            this.roomBytes = roomBytes;
            this.records = records;
        }

        Limits take(long available, int maxBytes) {
            Limits limits = new Limits(
                    Math.max(0, Math.min(available, records - taken)), Math.min(maxBytes, roomBytes), taken == 0);
            roomBytes -= limits.offsets > 0 ? Math.max(0, limits.maxBytes) : 0;
            taken += limits.offsets;
            return limits;
        }
    }

    private CompletableFuture<LogReadResult> read(
            TopicIdPartition id, long offset, int maxBytes, FetchParams params, Budget budget) {
        try {
            PartitionQueries log = partitions.require(id.topicPartition(), id.topicId(), Optional.empty());
            if (offset < log.logStartOffset() || log.isBeyondEnd(offset)) {
                return CompletableFuture.completedFuture(new LogReadResult(Errors.OFFSET_OUT_OF_RANGE));
            }
            long end = ShareLogMetadata.endOffset(log, params.isolation);
            Limits limits = budget.take(end - offset, maxBytes);
            CompletableFuture<LogReadResult> read = read(log, offset, limits, end, params.isolation);
            if (limits.offsets > 0) {
                ShareFetchParams.watch(params).reads(id.topicPartition(), offset, read);
            }
            return read;
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Reads again if log compaction rewrites the partition before the aborted transactions are known. */
    private CompletableFuture<LogReadResult> read(
            PartitionQueries log, long offset, Limits limits, long end, FetchIsolation isolation) {
        AbortedLookup lookup = AbortedLookup.beforeReading(log);
        return readOn(log, offset, limits, Math.min(end, offset + limits.offsets), end)
                .thenCompose(read -> result(log, offset, read, isolation, lookup))
                .thenCompose(result -> result.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> read(log, offset, limits, end, isolation)));
    }

    /** Goes on behind offsets of which key compaction has left nothing, beyond {@code wantedEnd} too. */
    private static CompletableFuture<StreamRead> readOn(
            PartitionQueries log, long offset, Limits limits, long wantedEnd, long end) {
        if (offset > log.logEndOffset()) {
            return CompletableFuture.completedFuture(StreamRead.nothingBefore(offset));
        }
        return log.read(offset, limits.maxBytes, wantedEnd, limits.minOneBatch)
                .thenCompose(read -> read.batches().isEmpty() && read.endOffset() > offset && read.endOffset() < end
                        ? readOn(log, read.endOffset(), limits, end, end)
                        : CompletableFuture.completedFuture(read));
    }

    private CompletableFuture<Optional<LogReadResult>> result(
            PartitionQueries log, long offset, StreamRead read, FetchIsolation isolation, AbortedLookup lookup) {
        MemoryRecords records = prepare.apply(copyOf(read));
        LogOffsetMetadata place =
                facts.placeOf(log, isolation, offset, Math.max(offset, read.endOffset()), records.sizeInBytes());
        if (isolation != FetchIsolation.TXN_COMMITTED || records.sizeInBytes() == 0) {
            return CompletableFuture.completedFuture(Optional.of(result(log, place, records, Optional.empty())));
        }
        return lookup.find(offset, read.endOffset())
                .thenApply(found -> found.map(aborted -> result(
                        log,
                        place,
                        records,
                        Optional.of(
                                aborted.stream().map(ShareLogReader::toKafka).toList()))));
    }

    private static MemoryRecords copyOf(StreamRead read) {
        try {
            if (read.batches().isEmpty()) {
                return MemoryRecords.EMPTY;
            }
            ByteBuffer copy = ByteBuffer.allocate(read.sizeBytes());
            for (SharedBytes bytes : read.batches()) {
                copy.put(bytes.view());
            }
            return MemoryRecords.readableRecords(copy.flip());
        } finally {
            read.release();
        }
    }

    private LogReadResult result(
            PartitionQueries log,
            LogOffsetMetadata place,
            MemoryRecords records,
            Optional<List<FetchResponseData.AbortedTransaction>> aborted) {
        return new LogReadResult(
                new FetchDataInfo(place, records, false, aborted),
                Optional.empty(),
                log.highWatermark(),
                log.logStartOffset(),
                log.logEndOffset(),
                NO_FOLLOWER,
                time.milliseconds(),
                OptionalLong.of(log.lastStableOffset()),
                Errors.NONE);
    }

    private static FetchResponseData.AbortedTransaction toKafka(AbortedTransaction transaction) {
        return new FetchResponseData.AbortedTransaction()
                .setProducerId(transaction.producerId())
                .setFirstOffset(transaction.firstOffset());
    }
}
