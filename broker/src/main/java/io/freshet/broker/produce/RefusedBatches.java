// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.partition.Partition;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Remembers batches that were refused because their partition is not open here, as right after its topic was created. A partition accepts any
 * first sequence from a producer that it does not know, so the batch behind, which was sent before the answer came, would shut out the
 * refused one for good if the partition opens between the two. Safe for use by many threads.
 */
final class RefusedBatches {
    private static final int MOST = 10_000;
    private static final long REMEMBERED_NS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Key, Refused> refused = new ConcurrentHashMap<>();

    /** A producer and a partition, as the request names it. */
    private record Key(@Nullable String topic, Uuid topicId, int partition, long producerId, short epoch) {}

    private record Refused(int sequence, long atNs) {}

    /** Whoever sent {@code part} got {@code reason} for an answer. */
    void add(ProducePart part, RuntimeException reason, long nowNs) {
        RecordBatch batch = reason instanceof InvalidMetadataException ? firstOfProducer(part) : null;
        if (batch != null && refused.size() < MOST) {
            refused.merge(
                    key(part, batch),
                    new Refused(batch.baseSequence(), nowNs),
                    (known, later) -> new Refused(Math.min(known.sequence, later.sequence), nowNs));
        }
    }

    /**
     * Call it before {@code part} is appended to {@code log}.
     *
     * @throws NotLeaderOrFollowerException if an earlier batch of its producer has to come first; clients then send both again, in order
     */
    void requireOrder(ProducePart part, Partition log) {
        RecordBatch batch = refused.isEmpty() ? null : firstOfProducer(part);
        if (batch == null) {
            return;
        }
        Key key = key(part, batch);
        Refused earlier = refused.get(key);
        if (earlier == null) {
            return;
        }
        if (batch.baseSequence() > earlier.sequence && !isKnown(batch, log)) {
            throw new NotLeaderOrFollowerException(
                    "Producer " + batch.producerId() + " must resend the batch with sequence " + earlier.sequence
                            + " to " + log.id().topicPartition() + " before it sends later batches; retry");
        }
        refused.remove(key);
    }

    private static boolean isKnown(RecordBatch batch, Partition log) {
        return log.activeProducers().stream()
                .anyMatch(known ->
                        known.producerId() == batch.producerId() && known.producerEpoch() == batch.producerEpoch());
    }

    private static Key key(ProducePart part, RecordBatch batch) {
        return new Key(
                part.topic().name(),
                part.topic().topicId(),
                part.partition().index(),
                batch.producerId(),
                batch.producerEpoch());
    }

    /** Null if the records are of no idempotent producer, or damaged. */
    private static @Nullable RecordBatch firstOfProducer(ProducePart part) {
        if (!(part.partition().records() instanceof MemoryRecords records)) {
            return null;
        }
        try {
            Iterator<MutableRecordBatch> batches = records.batches().iterator();
            RecordBatch first = batches.hasNext() ? batches.next() : null;
            return first != null && first.hasProducerId() ? first : null;
        } catch (RuntimeException e) { // said when they are validated
            return null;
        }
    }

    /** Forgets what clients have given up. */
    void expire(long nowNs) {
        refused.values().removeIf(old -> nowNs - old.atNs > REMEMBERED_NS);
    }
}
