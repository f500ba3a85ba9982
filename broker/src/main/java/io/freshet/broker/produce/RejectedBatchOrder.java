// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.produce.ProducerBatch.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a producer's later batches from overtaking a rejected batch that the producer will retry. A partition accepts any
 * sequence number from an unknown producer. If it accepted a later batch that was already in flight, the retry would be
 * out of order. Thread-safe.
 */
final class RejectedBatchOrder {
    /** At this size, the older half is evicted. Their producers have had the most time to receive the error. */
    static final int MAX_ENTRIES = 20_000;

    private static final long RETENTION_NS = TimeUnit.MINUTES.toNanos(1);
    static final long ABANDONED_NS = TimeUnit.SECONDS.toNanos(5);

    private final Map<Source, Rejection> rejections = new ConcurrentHashMap<>();
    private final AtomicLong lastSerial = new AtomicLong();
    private final FirstBatches firstBatches = new FirstBatches();

    /** The earliest batch that a producer has to retry. */
    private record Rejection(
            int sequence, long atNs, long serial, @Nullable Blocked blocked) {}

    /** The earliest batch that waits for a rejected one. */
    private record Blocked(int sequence, long sinceNs) {}

    /** Records the failure of {@code batch}. Call it before the response is sent. */
    void failed(ProducerBatch batch, Errors error, long nowNs) {
        if (!isRetried(batch, error)) {
            rejections.computeIfPresent(
                    batch.source(), (source, earlier) -> batch.follows(earlier.sequence) ? earlier : null);
            return;
        }
        // A later batch does not renew the entry, or a producer that abandoned the earlier one would be blocked
        // forever.
        rejections.compute(
                batch.source(),
                (source, earlier) -> earlier != null && batch.follows(earlier.sequence)
                        ? earlier
                        : new Rejection(batch.sequence(), nowNs, lastSerial.incrementAndGet(), null));
        if (rejections.size() >= MAX_ENTRIES) {
            long oldestKept = lastSerial.get() - MAX_ENTRIES / 2;
            rejections.values().removeIf(rejection -> rejection.serial < oldestKept);
        }
    }

    /** The Java producer splits a batch that is too large, and sends the parts with the original sequence numbers. */
    private static boolean isRetried(ProducerBatch batch, Errors error) {
        return error.exception() instanceof RetriableException
                || (error == Errors.MESSAGE_TOO_LARGE && batch.isSplittable());
    }

    /**
     * Call it before {@code batch} is appended to {@code log}.
     *
     * @throws NotLeaderOrFollowerException if an earlier batch has to come first; clients then retry both in order
     */
    void requireOrder(ProducerBatch batch, Partition log, long nowNs) {
        firstBatches.require(batch, log, nowNs);
        if (!rejections.isEmpty()) {
            requireOrder(batch, byName(batch, log), log, nowNs);
            requireOrder(batch, byId(batch, log), log, nowNs);
        }
    }

    /** Call it before {@link #requireOrder} for a client with a zone, whose path can change without a change of leader. */
    void requireFirstBatch(ProducerBatch batch, Partition log, long nowNs) {
        firstBatches.requireOnAnyPath(batch, log, nowNs);
    }

    private void requireOrder(ProducerBatch batch, Source source, Partition log, long nowNs) {
        Rejection earlier = rejections.get(source);
        if (earlier != null && batch.follows(earlier.sequence) && !isKnown(source, log)) {
            if (hasWaitedInVain(batch, source, earlier, nowNs) && earlier.atNs - log.openedNanos() < 0) {
                return; // librdkafka drops its batches while a topic is deleted, and then continues its sequence.
            }
            throw mustResend(source, earlier, log);
        }
    }

    /**
     * Call it when {@code log} has found {@code batch} out of order. After that error, librdkafka resends all its unacknowledged batches
     * under a new epoch, which duplicates those that were appended.
     *
     * @throws NotLeaderOrFollowerException if the cause is a batch that this broker has rejected
     */
    void requireNoEarlierRejection(ProducerBatch batch, Partition log, long nowNs) {
        for (Source source : List.of(byName(batch, log), byId(batch, log))) {
            Rejection earlier = rejections.get(source);
            if (earlier != null && batch.follows(earlier.sequence) && !hasWaitedInVain(batch, source, earlier, nowNs)) {
                throw mustResend(source, earlier, log);
            }
        }
    }

    /**
     * Records that {@code batch} waits for {@code earlier}, and returns whether the producer seems to have dropped that one. The age of the
     * rejection does not tell: {@code batch} may have been held, or the entry may date from before the partition moved away and back.
     */
    private boolean hasWaitedInVain(ProducerBatch batch, Source source, Rejection earlier, long nowNs) {
        Blocked blocked = earlier.blocked;
        if (blocked == null || (batch.sequence() != blocked.sequence && !batch.follows(blocked.sequence))) {
            rejections.replace(
                    source,
                    earlier,
                    new Rejection(
                            earlier.sequence, earlier.atNs, earlier.serial, new Blocked(batch.sequence(), nowNs)));
            return false;
        }
        return batch.sequence() == blocked.sequence && nowNs - blocked.sinceNs >= ABANDONED_NS;
    }

    private static NotLeaderOrFollowerException mustResend(Source source, Rejection earlier, Partition log) {
        return new NotLeaderOrFollowerException(
                "Producer " + source.producerId() + " must resend the batch with sequence " + earlier.sequence + " to "
                        + log.id().topicPartition() + " before it sends later batches; retry");
    }

    /** The partition has accepted {@code batch}, so it checks the producer's sequence numbers from now on. */
    void appended(ProducerBatch batch, Partition log) {
        if (!rejections.isEmpty()) {
            rejections.remove(byName(batch, log));
            rejections.remove(byId(batch, log));
        }
    }

    /** A producer switches from topic names to topic IDs when it learns the IDs, so both forms are looked up. */
    private static Source byName(ProducerBatch batch, Partition log) {
        return batch.source().withTopic(log.id().topic(), Uuid.ZERO_UUID);
    }

    private static Source byId(ProducerBatch batch, Partition log) {
        return batch.source().withTopic("", log.id().topicId());
    }

    private static boolean isKnown(Source source, Partition log) {
        return log.knowsProducer(source.producerId())
                && log.activeProducers().stream()
                        .anyMatch(known -> known.producerId() == source.producerId()
                                && known.producerEpoch() == source.producerEpoch());
    }

    /** Removes the batches that their producers have not retried. */
    void expire(long nowNs) {
        firstBatches.expire(nowNs);
        rejections.values().removeIf(rejection -> nowNs - rejection.atNs > RETENTION_NS);
    }

    int size() {
        return rejections.size();
    }
}
