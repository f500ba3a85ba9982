// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ConnectedClient;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long one connection waits for writes that its client could combine. It reads batch headers, never records. Windows follow
 * the wall clock, so that all brokers report the same period. Confined to the connection's event loop, except for {@link #lastWindow}.
 */
final class WriteWaits {
    static final long WINDOW_MS = 20_000;

    /** A longer wait is the cluster's fault, whatever the client's settings. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_IN_FLIGHT = 5;
    private static final int DEFAULT_BATCH_BYTES = 16 << 10;
    private static final int LARGE_BATCH_BYTES = 128 << 10;
    private static final int KAFKA_GO_BATCH_RECORDS = 100;
    private static final int COMPRESSION_POSITION = 22;
    private static final int COMPRESSION_MASK = 0x07;
    private static final int MAX_REMEMBERED_COMMITS = 256;

    /** What a request writes. */
    enum Kind {
        FULL_BATCH,
        ONE_RECORD,
        /** One record that is also a full batch. */
        ONE_LARGE_RECORD,
        OTHER_RECORDS,
        ONE_OFFSET,
        TRANSACTION_STATE,
        TRANSACTION_END,
        TRANSACTION_OFFSETS
    }

    /** The sum of the offsets that were last committed, by the hash of their partitions. */
    private final Map<Integer, Long> commits = new HashMap<>();

    /** The hash of a partition whose batch in the previous request was full. */
    private int backloggedPartition;

    private volatile String group = "";
    private @Nullable Window current;
    private @Nullable Window previous;

    /** Returns null for a request that is not measured. Call it before the handler, which releases the records. */
    @Nullable
    Kind classify(AbstractRequest request) {
        return switch (request.apiKey()) {
            case PRODUCE -> classifyProduce((ProduceRequest) request);
            case OFFSET_COMMIT -> classifyCommit(((OffsetCommitRequest) request).data());
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN -> Kind.TRANSACTION_STATE;
            case END_TXN -> Kind.TRANSACTION_END;
            case TXN_OFFSET_COMMIT -> Kind.TRANSACTION_OFFSETS;
            default -> null;
        };
    }

    /** A producer that keeps up also fills batches, but not those of the same partition in request after request. */
    private @Nullable Kind classifyProduce(ProduceRequest request) {
        if (request.acks() == 0) {
            return null;
        }
        long records = 0;
        int fullPartition = 0;
        boolean isBacklogged = false;
        for (var topic : request.data().topicData()) {
            for (var partition : topic.partitionData()) {
                if (partition.records() instanceof MemoryRecords batch
                        && batch.sizeInBytes() >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
                    ByteBuffer bytes = batch.buffer();
                    int count = Math.max(1, bytes.getInt(bytes.position() + DefaultRecordBatch.RECORDS_COUNT_OFFSET));
                    records += count;
                    if (!isBacklogged && isFull(bytes, count)) {
                        fullPartition = hash(topic.name(), topic.topicId(), partition.index());
                        isBacklogged = fullPartition == backloggedPartition;
                    }
                }
            }
        }
        backloggedPartition = fullPartition;
        if (records == 1) {
            return isBacklogged ? Kind.ONE_LARGE_RECORD : Kind.ONE_RECORD;
        }
        return isBacklogged || records == KAFKA_GO_BATCH_RECORDS ? Kind.FULL_BATCH : Kind.OTHER_RECORDS;
    }

    /** Clients do not report their batch size, so this assumes a power of two. They only estimate the size of a compressed batch. */
    private static boolean isFull(ByteBuffer batch, int records) {
        int bytes = batch.remaining();
        int limitBytes = Math.max(DEFAULT_BATCH_BYTES, 2 * Integer.highestOneBit(bytes - 1));
        boolean isCompressed = (batch.get(batch.position() + COMPRESSION_POSITION) & COMPRESSION_MASK) != 0;
        return bytes <= LARGE_BATCH_BYTES
                && limitBytes - bytes < Math.max(2 * bytes / records, isCompressed ? limitBytes / 4 : 0);
    }

    private @Nullable Kind classifyCommit(OffsetCommitRequestData commit) {
        int partitions = 0;
        long offsets = 0;
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                partitions += hash(topic.name(), topic.topicId(), partition.partitionIndex());
                offsets += partition.committedOffset();
            }
        }
        if (commits.size() > MAX_REMEMBERED_COMMITS) {
            commits.clear();
        }
        group = commit.groupId();
        Long before = commits.put(partitions, offsets);
        return before != null && offsets == before + 1 ? Kind.ONE_OFFSET : null;
    }

    private static int hash(String topic, Uuid topicId, int partition) {
        return 65_599 * (topic.hashCode() + topicId.hashCode()) + partition;
    }

    /** @param inFlight the connection's requests, including this one */
    synchronized void completed(Kind kind, long waitNanos, int inFlight, long nowMs) {
        if (current == null || current.index != nowMs / WINDOW_MS) {
            previous = current;
            current = new Window(nowMs / WINDOW_MS);
        }
        current.requests[kind.ordinal()]++;
        current.waitNanos[kind.ordinal()] += waitNanos > MAX_WAIT_NANOS ? 0 : waitNanos;
        current.maxInFlight = Math.max(current.maxInFlight, inFlight);
    }

    /** Returns null if nothing was measured in the last complete window. Any thread. */
    synchronized ConnectedClient.@Nullable Waits lastWindow(long nowMs) {
        long index = nowMs / WINDOW_MS - 1;
        Window last = current != null && current.index == index ? current : previous;
        return last != null && last.index == index ? last.report(group) : null;
    }

    private static final class Window {
        final long index;
        final int[] requests = new int[Kind.values().length];
        final long[] waitNanos = new long[requests.length];
        int maxInFlight;

        Window(long index) {
            this.index = index;
        }

        ConnectedClient.Waits report(String group) {
            return new ConnectedClient.Waits(
                    maxInFlight > MAX_IN_FLIGHT
                            ? 0
                            : (share(Kind.FULL_BATCH) + share(Kind.ONE_LARGE_RECORD)) / maxInFlight,
                    share(Kind.ONE_RECORD) + share(Kind.ONE_LARGE_RECORD),
                    share(Kind.ONE_OFFSET),
                    share(Kind.TRANSACTION_STATE) + share(Kind.TRANSACTION_END),
                    share(Kind.TRANSACTION_OFFSETS),
                    maxInFlight > 1 || count(Kind.FULL_BATCH) + count(Kind.OTHER_RECORDS) > 0,
                    count(Kind.ONE_RECORD) + count(Kind.ONE_LARGE_RECORD),
                    count(Kind.TRANSACTION_END),
                    group);
        }

        private int count(Kind kind) {
            return requests[kind.ordinal()];
        }

        private double share(Kind kind) {
            return (double) waitNanos[kind.ordinal()] / TimeUnit.MILLISECONDS.toNanos(WINDOW_MS);
        }
    }
}
