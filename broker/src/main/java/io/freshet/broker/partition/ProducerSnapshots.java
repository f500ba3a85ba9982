// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;

/**
 * A partition's own state as bytes: its producers, and how far key compaction has come. Unlike Kafka's snapshot file it keeps all of the last five batches of a producer, so that a
 * retry of any of them is known after a restart too.
 *
 * <pre>
 * size field
 *    1 version (1; 2 if the next field is there)
 *    8 cleaned end offset: records of a key below it that a younger one below it replaces are gone
 *    4 producer count; then for each:
 *    8 producer id
 *    2 producer epoch
 *    4 coordinator epoch
 *    8 last timestamp
 *    8 first offset of the ongoing transaction, −1 if none
 *    1 batch count (0–5); then for each, oldest first:
 *    4 last sequence
 *    8 last offset
 *    4 offset delta (records − 1)
 *    8 timestamp
 * </pre>
 *
 * <p>If the log has {@link FillerBatches}, the first entry has the producer id −2 and their end offset in place of the timestamp. Earlier releases
 * take it for an expired producer.
 *
 * <p>A state block has the same layout. The trailer of its segment then has a summary: the producers with an open transaction and the
 * one with the maximum ID, each with only its last batch.
 */
public final class ProducerSnapshots {
    static final byte VERSION = 1;
    static final byte CLEANED_VERSION = 2;
    private static final int PRODUCER_BYTES = 31;
    private static final int BATCH_BYTES = 24;
    private static final long FILLERS_ID = -2;
    private static final int TIMESTAMP_POSITION = 14;
    private static final int MAX_BATCHES = 5;

    private ProducerSnapshots() {}

    /** {@code cleanedEndOffset} is 0 as long as nothing was cleaned. */
    static byte[] write(Collection<ProducerStateEntry> producers, long cleanedEndOffset) {
        return write(producers, cleanedEndOffset, MAX_BATCHES);
    }

    /** Writes only the last {@code maxBatches} batches of each producer. */
    static byte[] write(Collection<ProducerStateEntry> producers, long cleanedEndOffset, int maxBatches) {
        int size = cleanedEndOffset > 0 ? 13 : 5;
        for (ProducerStateEntry producer : producers) {
            size += PRODUCER_BYTES
                    + Math.min(maxBatches, producer.batchMetadata().size()) * BATCH_BYTES;
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        putHead(out, cleanedEndOffset).putInt(producers.size());
        for (ProducerStateEntry producer : producers) {
            out.putLong(producer.producerId())
                    .putShort(producer.producerEpoch())
                    .putInt(producer.coordinatorEpoch());
            out.putLong(producer.lastTimestamp());
            out.putLong(producer.currentTxnFirstOffset().orElse(-1));
            int left = producer.batchMetadata().size();
            out.put((byte) Math.min(maxBatches, left));
            for (BatchMetadata batch : producer.batchMetadata()) {
                if (left-- > maxBatches) {
                    continue;
                }
                out.putInt(batch.lastSeq()).putLong(batch.lastOffset());
                out.putInt(batch.offsetDelta()).putLong(batch.timestamp());
            }
        }
        return out.array();
    }

    /** The entry that {@link #fillersEndOffset} finds if it is the first one. */
    static ProducerStateEntry fillersEntry(long endOffset) {
        return new ProducerStateEntry(FILLERS_ID, (short) -1, -1, endOffset, OptionalLong.empty());
    }

    /** The offset below which the log may have fillers; 0 if it has none. */
    static long fillersEndOffset(byte[] snapshot) {
        int first = snapshot.length > 0 && snapshot[0] == CLEANED_VERSION ? 13 : 5;
        ByteBuffer in = ByteBuffer.wrap(snapshot);
        boolean isThere = snapshot.length >= first + PRODUCER_BYTES && in.getLong(first) == FILLERS_ID;
        return isThere ? in.getLong(first + TIMESTAMP_POSITION) : 0;
    }

    /** A snapshot without producers. As a state block, it changes nothing. */
    public static byte[] empty() {
        return write(List.of(), 0);
    }

    /**
     * What a snapshot shows of a producer's transactions.
     *
     * @param hasMarker whether the producer has ended a transaction in the partition
     * @param markerTimeMs the timestamp of its last marker; −1 if that of a batch has replaced it
     */
    public record Transactional(
            long producerId, short producerEpoch, boolean isOpen, boolean hasMarker, long markerTimeMs) {}

    /** The number of producers with an open transaction in a valid snapshot. */
    public static int openTransactions(byte[] snapshot) {
        return (int)
                transactional(snapshot).stream().filter(Transactional::isOpen).count();
    }

    /** The transactional producers in a valid snapshot. */
    public static List<Transactional> transactional(byte[] snapshot) {
        List<Transactional> producers = new ArrayList<>();
        if (snapshot.length == 0) {
            return producers;
        }
        ByteBuffer in = ByteBuffer.wrap(snapshot).position(snapshot[0] == CLEANED_VERSION ? 9 : 1);
        for (int left = in.getInt(); left > 0; left--) {
            long producerId = in.getLong();
            short producerEpoch = in.getShort();
            boolean hasMarker = in.getInt() >= 0;
            long timeMs = in.getLong();
            boolean isOpen = in.getLong() >= 0;
            int batches = in.get();
            in.position(in.position() + batches * BATCH_BYTES);
            boolean isOfBatch = isOpen || (batches > 0 && in.getLong(in.position() - Long.BYTES) == timeMs);
            if (isOpen || hasMarker) {
                producers.add(new Transactional(producerId, producerEpoch, isOpen, hasMarker, isOfBatch ? -1 : timeMs));
            }
        }
        return producers;
    }

    private static ByteBuffer putHead(ByteBuffer out, long cleanedEndOffset) {
        return cleanedEndOffset > 0 ? out.put(CLEANED_VERSION).putLong(cleanedEndOffset) : out.put(VERSION);
    }

    /** The cleaned end offset stored in {@code snapshot}; 0 if absent. */
    static long cleanedEndOffset(byte[] snapshot) {
        boolean isThere = snapshot.length >= 9 && snapshot[0] == CLEANED_VERSION;
        return isThere ? ByteBuffer.wrap(snapshot).getLong(1) : 0;
    }

    /** {@code snapshot} with another cleaned end offset. */
    static byte[] withCleanedEndOffset(byte[] snapshot, long cleanedEndOffset) {
        int producers = snapshot.length > 0 && snapshot[0] == CLEANED_VERSION ? 9 : 1;
        int producerBytes = Math.max(4, snapshot.length - producers);
        ByteBuffer out = ByteBuffer.allocate((cleanedEndOffset > 0 ? 9 : 1) + producerBytes);
        putHead(out, cleanedEndOffset);
        if (snapshot.length > producers) {
            out.put(snapshot, producers, producerBytes);
        }
        return out.array();
    }

    /** Adds the producers in {@code snapshot} that {@code target} does not have yet. Fails with CORRUPT if the bytes are invalid. */
    static void read(byte[] snapshot, ProducerStateManager target) {
        if (snapshot.length == 0) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(snapshot);
        try {
            byte version = in.get();
            if (version != VERSION && version != CLEANED_VERSION) {
                throw corrupt("has version " + version + ", but the highest supported version is " + CLEANED_VERSION);
            }
            if (version == CLEANED_VERSION && in.getLong() < 0) {
                throw corrupt("has a negative cleaned offset");
            }
            int count = in.getInt();
            if (count < 0) {
                throw corrupt("declares an invalid count of " + count + " producers");
            }
            for (int i = 0; i < count; i++) {
                readProducer(in, target);
            }
            if (in.hasRemaining()) {
                throw corrupt("has " + in.remaining() + " trailing bytes after its last producer");
            }
        } catch (BufferUnderflowException e) {
            throw corrupt("is truncated after " + snapshot.length + " bytes, before its last producer");
        } catch (IllegalArgumentException | KafkaException e) {
            throw corrupt("has an invalid producer before byte " + in.position() + " (" + e.getMessage() + ")");
        }
    }

    private static void readProducer(ByteBuffer in, ProducerStateManager target) {
        long producerId = in.getLong();
        short epoch = in.getShort();
        int coordinatorEpoch = in.getInt();
        long lastTimestampMs = in.getLong();
        long transactionStart = in.getLong();
        OptionalLong transaction = transactionStart < 0 ? OptionalLong.empty() : OptionalLong.of(transactionStart);
        boolean isKnown = target.lastEntry(producerId).isPresent();
        if (producerId != FILLERS_ID && !isKnown) {
            target.loadProducerEntry(
                    new ProducerStateEntry(producerId, epoch, coordinatorEpoch, lastTimestampMs, transaction));
        }
        int batches = in.get();
        if (batches == 0) {
            return;
        }
        if (batches < 0 || batches > MAX_BATCHES) {
            throw corrupt("declares an invalid count of " + batches + " batches for producer " + producerId);
        }
        if (isKnown) {
            in.get(new byte[batches * BATCH_BYTES]);
            return;
        }
        ProducerAppendInfo appends = target.prepareUpdate(producerId, AppendOrigin.REPLICATION);
        for (int i = 0; i < batches; i++) {
            int lastSequence = in.getInt();
            long lastOffset = in.getLong();
            int delta = in.getInt();
            long firstOffset = lastOffset - delta;
            int firstSequence = DefaultRecordBatch.decrementSequence(lastSequence, delta);
            appends.appendDataBatch(
                    epoch,
                    firstSequence,
                    lastSequence,
                    in.getLong(),
                    new LogOffsetMetadata(firstOffset),
                    lastOffset,
                    transaction.isPresent());
        }
        target.update(appends);
    }

    private static FreshetException corrupt(String what) {
        return new FreshetException(
                ErrorKind.CORRUPT, "A producer snapshot " + what + "; the segment's trailer must not be used");
    }
}
