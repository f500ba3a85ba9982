// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import io.freshet.common.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Timestamps of the first records that groups have not read. A group that stands still is looked up once: what it reads next may be in
 * an object, where each look costs a request. Where key compaction may remove that record it is looked up again after a minute.
 * One look-up of many at a time.
 */
final class UnreadTimes {
    /** Nothing is left to read. */
    static final long NONE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadTimes.class);
    private static final long COMPACTED_TRUST_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int AT_ONCE = 16;
    /** After this many consecutive reads without a record, the result is deferred to the next query. */
    private static final int MAX_READS = 32;

    private final PartitionReads reads;
    private final Predicate<String> isCompacted;
    private final Clock clock;
    private volatile Map<Position, Known> known = Map.of();

    /** @param isCompacted whether key compaction may remove records of a topic */
    UnreadTimes(PartitionReads reads, Predicate<String> isCompacted, Clock clock) {
        this.reads = reads;
        this.isCompacted = isCompacted;
        this.clock = clock;
    }

    /** Where a group reads next. */
    record Position(TopicIdPartition partition, long offset) {}

    private record Known(long timestampMs, long endOffset, long checkedAtNs) {}

    /**
     * The timestamps by position, {@link #NONE} where nothing is left. Those that could not be had within some seconds are missing.
     *
     * @param wanted each with the end offset of its partition
     */
    CompletableFuture<Map<Position, Long>> of(Map<Position, Long> wanted) {
        Map<Position, Known> responses = new ConcurrentHashMap<>();
        Queue<Position> open = new ConcurrentLinkedQueue<>();
        long nowNs = clock.nanoTime();
        wanted.forEach((position, endOffset) -> {
            Known before = known.get(position);
            if (before != null && isStillTrue(before, position, endOffset, nowNs)) {
                responses.put(position, before);
            } else {
                open.add(position);
            }
        });
        CompletableFuture<?>[] chains = new CompletableFuture<?>[Math.min(AT_ONCE, open.size())];
        for (int i = 0; i < chains.length; i++) {
            Chain chain = new Chain(open, wanted, responses, nowNs + TIMEOUT_NS);
            chains[i] = chain.done;
            chain.run();
        }
        return CompletableFuture.allOf(chains).thenApply(all -> {
            known = responses;
            return timestamps(responses);
        });
    }

    private boolean isStillTrue(Known before, Position position, long endOffset, long nowNs) {
        return before.timestampMs == NONE
                ? before.endOffset == endOffset
                : nowNs - before.checkedAtNs < COMPACTED_TRUST_NS
                        || !isCompacted.test(position.partition().topic());
    }

    private static Map<Position, Long> timestamps(Map<Position, Known> responses) {
        Map<Position, Long> timestamps = new HashMap<>();
        responses.forEach((position, found) -> timestamps.put(position, found.timestampMs));
        return timestamps;
    }

    /** Takes one position after the other. */
    private final class Chain {
        private final Queue<Position> open;
        private final Map<Position, Long> ends;
        private final Map<Position, Known> responses;
        private final long deadlineNs;
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Chain(Queue<Position> open, Map<Position, Long> ends, Map<Position, Known> responses, long deadlineNs) {
            this.open = open;
            this.ends = ends;
            this.responses = responses;
            this.deadlineNs = deadlineNs;
        }

        void run() {
            while (clock.nanoTime() - deadlineNs < 0) {
                Position position = open.poll();
                if (position == null) {
                    break;
                }
                long endOffset = ends.getOrDefault(position, position.offset());
                CompletableFuture<Long> found = lookUp(position, position.offset(), endOffset, MAX_READS);
                CompletableFuture<Void> taken = found.handle((timestampMs, failure) -> {
                    take(position, endOffset, timestampMs, failure);
                    return null;
                });
                if (!taken.isDone()) {
                    taken.thenRun(this::run);
                    return;
                }
            }
            done.complete(null);
        }

        private void take(Position position, long endOffset, @Nullable Long timestampMs, @Nullable Throwable failure) {
            if (timestampMs != null) {
                responses.put(position, new Known(timestampMs, endOffset, clock.nanoTime()));
            } else {
                LOG.debug("Failed to look up the first unread record at {}", position, failure);
            }
        }
    }

    private CompletableFuture<Long> lookUp(Position position, long offset, long endOffset, int readsLeft) {
        if (offset >= endOffset) {
            return CompletableFuture.completedFuture(NONE);
        }
        if (readsLeft == 0) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("too many consecutive batches contain no records"));
        }
        CompletableFuture<FirstRecord> read;
        try {
            read = reads.firstRecord(position.partition(), offset, endOffset);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return read.thenCompose(first -> first.isFound()
                ? CompletableFuture.completedFuture(first.timestampMs())
                : lookUp(position, Math.max(offset + 1, first.nextOffset()), endOffset, readsLeft - 1));
    }
}
