// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.offsets.TimestampSearch;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.partition.SourceEnd;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.partition.PartitionListener;
import org.apache.kafka.server.share.PartitionMetadataProvider;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * What share partitions ask about the logs that this broker leads, and how they hear of new records and of a partition's end. A log is
 * listened to only while a share group reads it. Safe for use by many threads.
 */
final class ShareLogMetadata implements PartitionMetadataProvider {
    private final LedPartitions<PartitionQueries> partitions;
    private final Executor executor;
    private final ToLongFunction<CompletableFuture<Long>> await;
    private final Consumer<TopicIdPartition> onRecords;
    private final Map<TopicIdPartition, Watch> watches = new HashMap<>();

    /**
     * @param executor runs change listeners
     * @param await waits for a future; called only on the executor's threads, which may block
     * @param onRecords called when a partition with a listener has new records
     */
    ShareLogMetadata(
            LedPartitions<PartitionQueries> partitions,
            Executor executor,
            ToLongFunction<CompletableFuture<Long>> await,
            Consumer<TopicIdPartition> onRecords) {
        this.partitions = partitions;
        this.executor = executor;
        this.await = await;
        this.onRecords = onRecords;
    }

    /** The place of a fetch at {@code offset} that has found {@code sizeBytes} before {@code endOffset}. */
    LogOffsetMetadata placeOf(
            PartitionQueries log, FetchIsolation isolation, long offset, long endOffset, int sizeBytes) {
        return placesIn(log, isolation)
                .map(places -> places.before(offset, endOffset, sizeBytes))
                .orElseGet(() -> BytePositions.farBehind(offset));
    }

    /** Empty if no share partition reads the log. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized Optional<BytePositions> placesIn(PartitionQueries log, FetchIsolation isolation) {
        return Optional.ofNullable(watches.get(log.id()))
                .filter(watch -> watch.log == log)
                .map(watch -> watch.places.computeIfAbsent(isolation, any -> new BytePositions(log)));
    }

    static long endOffset(PartitionLog log, FetchIsolation isolation) {
        return switch (isolation) {
            case LOG_END -> log.logEndOffset();
            case HIGH_WATERMARK -> log.highWatermark();
            case TXN_COMMITTED -> log.lastStableOffset();
        };
    }

    private PartitionQueries led(TopicIdPartition id, Optional<Integer> leaderEpoch) {
        return partitions.require(id.topicPartition(), id.topicId(), leaderEpoch);
    }

    @Override
    public long offsetForEarliestTimestamp(TopicIdPartition id, int leaderEpoch) {
        return led(id, Optional.of(leaderEpoch)).logStartOffset();
    }

    @Override
    public long offsetForLatestTimestamp(TopicIdPartition id, int leaderEpoch) {
        PartitionQueries log = led(id, Optional.of(leaderEpoch));
        SourceEnd source = log.sourceEnd();
        return Math.max(log.highWatermark(), source == null ? -1 : source.offset());
    }

    /** The high watermark if no record is as new. */
    @Override
    public long offsetForTimestamp(TopicIdPartition id, long timestampMs, int leaderEpoch) {
        PartitionQueries log = led(id, Optional.of(leaderEpoch));
        long highWatermark = log.highWatermark();
        return await.applyAsLong(TimestampSearch.firstAtOrAfter(log, timestampMs, highWatermark)
                .thenApply(found -> found.map(TimestampSearch.Found::offset).orElse(highWatermark)));
    }

    @Override
    public LogOffsetMetadata endOffsetMetadata(TopicIdPartition id, FetchIsolation isolation) {
        PartitionQueries log = led(id, Optional.empty());
        long endOffset = endOffset(log, isolation);
        return placesIn(log, isolation)
                .map(places -> places.end(endOffset))
                .orElseGet(() -> new LogOffsetMetadata(endOffset, Long.MAX_VALUE, 0));
    }

    @Override
    public int leaderEpoch(TopicIdPartition id) {
        return led(id, Optional.empty()).leaderEpoch();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized boolean addPartitionListener(TopicIdPartition id, PartitionListener listener) {
        PartitionQueries log = led(id, Optional.empty());
        Watch watch = watches.get(id);
        if (watch == null || watch.log != log) {
            watch = new Watch(id, log);
            watches.put(id, watch);
            log.addHighWatermarkListener(watch);
        }
        watch.listeners.add(listener);
        return true;
    }

    @Override
    public synchronized void removePartitionListener(TopicIdPartition id, PartitionListener listener) {
        Watch watch = watches.get(id);
        if (watch != null && watch.listeners.remove(listener) && watch.listeners.isEmpty()) {
            watches.remove(id);
            watch.log.removeHighWatermarkListener(watch);
        }
    }

    /** Hears of one partition on the thread that writes to it, and hands that on; many advances make one call. */
    private final class Watch implements PartitionLog.HighWatermarkListener {
        private final TopicIdPartition id;
        private final PartitionLog log;
        private final Map<FetchIsolation, BytePositions> places = new EnumMap<>(FetchIsolation.class);
        private final List<PartitionListener> listeners = new CopyOnWriteArrayList<>();
        private final AtomicBoolean isNotifying = new AtomicBoolean();

        Watch(TopicIdPartition id, PartitionLog log) {
            this.id = id;
            this.log = log;
        }

        @Override
        public void onHighWatermark(PartitionLog advanced, long highWatermark) {
            if (isNotifying.compareAndSet(false, true)) {
                later(() -> {
                    isNotifying.set(false);
                    onRecords.accept(id);
                });
            }
        }

        /** The writing thread must continue regardless of failures here. Fetches that are not notified end at their timeout. */
        private void later(Runnable task) {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException e) {
                isNotifying.set(false);
            }
        }

        /** The partition is led elsewhere from now on, or gone: its share partitions here end. */
        @Override
        public void onFailed(PartitionLog lost) {
            later(() -> listeners.forEach(listener -> listener.onFailed(id.topicPartition())));
        }
    }
}
