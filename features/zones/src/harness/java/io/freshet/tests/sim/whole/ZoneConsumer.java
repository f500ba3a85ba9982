// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.whole.ZoneClient.Destination;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition with Fetch requests. It changes between the owner and the zone readers at its current offset, and occasionally seeks
 * back. On the transactional topic it is a {@code read_committed} consumer.
 */
final class ZoneConsumer {
    private static final short VERSION = 17;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final ZoneAudit audit;
    private final TopicPartition partition;
    private final long streamId;
    private final @Nullable TransactionLedger transactions;
    private final ZoneClient client;
    private long position;
    private int lastFetchedEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
    private boolean isStopped;

    /** @param transactions null for a {@code read_uncommitted} consumer of a stream in the ledger */
    ZoneConsumer(
            WholeCluster cluster, ZoneAudit audit, TopicPartition partition, @Nullable TransactionLedger transactions) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.audit = audit;
        this.partition = partition;
        this.streamId = cluster.streamId(partition);
        this.transactions = transactions;
        this.client = new ZoneClient(cluster, random.fork());
    }

    void stop() {
        isStopped = true;
    }

    /** Whether it has read everything that is committed. */
    boolean isAtEnd() {
        return position >= cluster.manifests().stream(streamId).orElseThrow().endOffset();
    }

    void fetch() {
        if (isStopped) {
            return;
        }
        if (random.chance(world.swarm.now(0.15))) {
            client.move(random.chance(0.7));
        }
        if (random.chance(world.swarm.now(0.02))) {
            position = random.between(0, position);
            lastFetchedEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        }
        Destination to = client.destination(partition);
        if (to == null) {
            fetchLater();
        } else {
            to.connection().send(request(to), response -> ended(to, response));
        }
    }

    private void fetchLater() {
        world.process.after(random.between(1, 200), "next fetch", this::fetch);
    }

    private FetchRequest request(Destination to) {
        FetchPartition wanted = new FetchPartition()
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(random.chance(0.8) ? to.leaderEpoch() : RecordBatch.NO_PARTITION_LEADER_EPOCH)
                .setLastFetchedEpoch(random.chance(0.2) ? lastFetchedEpoch : RecordBatch.NO_PARTITION_LEADER_EPOCH)
                .setFetchOffset(position)
                .setPartitionMaxBytes((int) random.between(1, 30_000));
        return new FetchRequest(
                new FetchRequestData()
                        .setMaxWaitMs(random.chance(0.1) ? 0 : 1_000)
                        .setMinBytes(random.chance(0.2) ? 3_000 : 1)
                        .setIsolationLevel((byte) (transactions == null ? 0 : 1))
                        .setTopics(List.of(new FetchTopic()
                                .setTopicId(client.topicId(partition))
                                .setPartitions(List.of(wanted)))),
                VERSION);
    }

    private void ended(Destination from, @Nullable AbstractResponse response) {
        if (response instanceof FetchResponse fetched && fetched.error() == Errors.NONE) {
            take(from, fetched.data().responses().get(0).partitions().get(0));
        } else {
            check(from, response == null, "receives " + response);
            client.refresh();
        }
        fetchLater();
    }

    private void take(Destination from, PartitionData data) {
        Errors error = Errors.forCode(data.errorCode());
        world.time.trace(
                world.process,
                () -> describe(from) + " receives " + error + ", " + FetchResponse.recordsSize(data)
                        + " bytes, high watermark " + data.highWatermark() + ", aborted " + data.abortedTransactions());
        boolean mayBeDeleted = position <= trimAsked() && trimAsked() > 0;
        check(from, mayBeDeleted || !FetchResponse.isDivergingEpoch(data), "is told that its log has diverged");
        if (error == Errors.NONE) {
            takeRecords(from, data);
        } else if (error == Errors.OFFSET_OUT_OF_RANGE) {
            world.counts.add(from.isProxy() ? "zone reader returns OFFSET_OUT_OF_RANGE" : "fetch fails: " + error);
            check(from, position < trimAsked(), "receives a false OFFSET_OUT_OF_RANGE");
            position = Math.max(
                    position, cluster.manifests().stream(streamId).orElseThrow().startOffset());
            lastFetchedEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        } else {
            world.counts.add("fetch fails: " + error);
            check(from, error.exception() instanceof RetriableException, "receives " + error);
            client.refresh();
        }
    }

    private long trimAsked() {
        return transactions == null ? world.ledger.stream(streamId).trimAsked : transactions.trimAsked(partition);
    }

    private void takeRecords(Destination from, PartitionData data) {
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        for (var batch : SimBatches.all(records.buffer(), world.ledger, describe(from))) {
            check(
                    from,
                    batch.baseOffset() <= position && position < batch.endOffset(),
                    "receives " + batch + ", which does not contain its offset");
            check(
                    from,
                    batch.endOffset() <= audit.highWatermark(streamId),
                    "receives " + batch + ", which no owner has acknowledged");
            check(
                    from,
                    batch.endOffset() <= data.highWatermark(),
                    "receives " + batch + " with the high watermark " + data.highWatermark());
            if (transactions == null) {
                world.ledger.consumed(streamId, batch);
            }
            position = batch.endOffset();
            if (from.isProxy()) {
                world.counts.add(
                        transactions == null ? "batch is read in its zone" : "batch is read committed in its zone");
            } else if (audit.isLost(client.zone())) {
                world.counts.add("batch is read elsewhere while its zone is lost");
            }
        }
        records.lastBatch().ifPresent(last -> lastFetchedEpoch = last.partitionLeaderEpoch());
        if (transactions != null && records.sizeInBytes() > 0) {
            filterAborted(transactions, records, data.abortedTransactions());
        }
    }

    /** Works as Kafka's consumer does. */
    private void filterAborted(TransactionLedger ledger, MemoryRecords records, List<AbortedTransaction> listed) {
        Deque<AbortedTransaction> aborted = new ArrayDeque<>(listed.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
        Set<Long> abortedProducers = new HashSet<>();
        for (RecordBatch batch : records.batches()) {
            while (!aborted.isEmpty() && aborted.getFirst().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(aborted.removeFirst().producerId());
            }
            var record = batch.iterator().next();
            if (batch.isControlBatch()) {
                if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                    abortedProducers.remove(batch.producerId());
                }
            } else if (abortedProducers.contains(batch.producerId())) {
                ledger.skipped(record.value().getLong(0));
            } else {
                ledger.seen(partition, record.offset(), record.value().getLong(0));
            }
        }
    }

    private void check(Destination from, boolean holds, String what) {
        world.ledger.check(holds, () -> describe(from) + " " + what);
    }

    private String describe(Destination from) {
        return this + " fetches from " + (from.isProxy() ? "zone reader " : "owner ")
                + from.connection().broker().process().name() + " and";
    }

    @Override
    public String toString() {
        return "The consumer of " + partition + " in zone '" + client.zone() + "' at offset " + position;
    }
}
