// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.whole.TransactionLedger.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * A transactional producer that behaves like Kafka's, with or without transaction version 2. It writes a few records to several partitions,
 * and then commits, aborts, or restarts with the transaction open.
 */
final class SimTransactor {
    private static final int MAX_ATTEMPTS = 12;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final TransactionLedger ledger;
    private final LeaderRequests requests;
    private final List<TopicPartition> partitions;
    private final int number;
    private final TransactionVersion version;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    /** The partitions that the producer has added to its current transaction. */
    private final Set<TopicPartition> added = new HashSet<>();

    private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;
    private int ids;
    private boolean isStopping;
    private boolean isDone;

    SimTransactor(WholeCluster cluster, TransactionLedger ledger, List<TopicPartition> partitions, int number) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.ledger = ledger;
        this.requests = new LeaderRequests(cluster, random.fork());
        this.partitions = partitions;
        this.number = number;
        this.version = random.chance(0.5) ? TransactionVersion.TV_2 : TransactionVersion.TV_0;
    }

    /** Stops after the transaction in progress. */
    void stop() {
        isStopping = true;
    }

    boolean isDone() {
        return isDone;
    }

    private String id() {
        return "transactor-" + number + "-" + ids;
    }

    private TopicPartition coordinator() {
        return new TopicPartition(
                Topic.TRANSACTION_STATE_TOPIC_NAME, Utils.abs(id().hashCode()) % BrokerTransactions.COORDINATORS);
    }

    private void later(Runnable next) {
        world.process.after(random.between(5, 200), "transactor goes on", next);
    }

    /** Fences the previous producer with this ID, and ends its open transaction. */
    void begin() {
        int timeoutMs = (int) random.between(2_000, 10_000);
        requests.send(
                        coordinator(),
                        "init producer id",
                        there -> there.coordinate(
                                coordinator -> coordinator.initProducerId(id(), timeoutMs, Optional.empty())))
                .whenComplete((given, error) -> {
                    if (error == null) {
                        goOnAs(given);
                        later(this::transact);
                    } else {
                        later(this::begin);
                    }
                });
    }

    private void goOnAs(ProducerIdAndEpoch next) {
        world.time.trace(world.process, () -> id() + " goes on as " + next);
        producer = next;
        sequences.clear();
    }

    private void transact() {
        if (isStopping) {
            isDone = true;
            return;
        }
        List<TopicPartition> chosen = new ArrayList<>();
        for (int i = 1 + random.below(4); i > 0; i--) {
            chosen.add(partitions.get(random.below(partitions.size())));
        }
        Transaction transaction = ledger.begin(chosen);
        added.clear();
        FeatureLoad feature = cluster.feature();
        if (feature == null) {
            write(transaction, 0, 0);
        } else {
            writeAtOnce(feature, transaction, 0);
        }
    }

    /** Sends all records at once, through the feature's client. */
    private void writeAtOnce(FeatureLoad feature, Transaction transaction, int attempt) {
        CompletableFuture<Void> allAdded = CompletableFuture.completedFuture(null);
        for (var record : transaction.records()) {
            allAdded = allAdded.thenCompose(done -> add(record.getValue()));
        }
        allAdded.thenCompose(done -> sendAll(feature, transaction)).whenComplete((done, error) -> {
            if (error == null) {
                decide(transaction);
            } else if (LeaderRequests.mayRetry(error) && attempt < MAX_ATTEMPTS) {
                later(() -> writeAtOnce(feature, transaction, attempt + 1));
            } else {
                world.counts.add("transaction is given up");
                abandon(transaction);
            }
        });
    }

    /** Fails only with errors that are not retriable. */
    private CompletableFuture<Void> sendAll(FeatureLoad feature, Transaction transaction) {
        short requestVersion = (short) (version.supportsEpochBump() ? 13 : 11);
        FeatureLoad.Sender sender = feature.sender(random.fork(), id(), requestVersion);
        List<CompletableFuture<Long>> sent = new ArrayList<>();
        for (var record : transaction.records()) {
            int sequence = sequences.merge(record.getValue(), 1, Integer::sum) - 1;
            sent.add(sender.send(
                    record.getValue(), batch(record.getKey(), sequence).buffer()));
        }
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private void write(Transaction transaction, int index, int attempt) {
        if (index == transaction.records().size()) {
            decide(transaction);
            return;
        }
        var next = transaction.records().get(index);
        TopicPartition partition = next.getValue();
        int sequence = sequences.getOrDefault(partition, 0);
        MemoryRecords records = batch(next.getKey(), sequence);
        add(partition)
                .thenCompose(done -> requests.send(
                        partition, "transactional produce", there -> there.produce(id(), partition, records, version)))
                .whenComplete((end, error) -> {
                    if (error == null) {
                        sequences.put(partition, sequence + 1);
                        write(transaction, index + 1, 0);
                    } else if (LeaderRequests.mayRetry(error) && attempt < MAX_ATTEMPTS) {
                        later(() -> write(transaction, index, attempt + 1));
                    } else {
                        world.counts.add("transaction is given up");
                        abandon(transaction);
                    }
                });
    }

    private CompletableFuture<Void> add(TopicPartition partition) {
        if (version.supportsEpochBump() || added.contains(partition)) {
            return CompletableFuture.completedFuture(null);
        }
        String id = id();
        ProducerIdAndEpoch present = producer;
        return requests.send(
                        coordinator(),
                        "add partition",
                        there -> there.coordinate(
                                coordinator -> coordinator.addPartitions(id, present, Set.of(partition), version)))
                .thenRun(() -> added.add(partition));
    }

    private MemoryRecords batch(long value, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                0,
                Compression.NONE,
                producer.producerId,
                producer.epoch,
                sequence,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                record(value));
    }

    /** Of each value the same bytes, however often it is sent. */
    private static SimpleRecord record(long value) {
        byte[] bytes = new byte[Long.BYTES + (int) (SimRandom.mix(value) & 511)];
        java.nio.ByteBuffer.wrap(bytes).putLong(0, value);
        return new SimpleRecord(1_000_000L + value, bytes);
    }

    private void decide(Transaction transaction) {
        if (random.chance(0.1)) {
            world.counts.add("transaction is left open");
            abandon(transaction);
        } else if (random.chance(0.25)) {
            end(transaction, TransactionResult.ABORT);
        } else {
            ledger.commitIsAsked(transaction);
            end(transaction, TransactionResult.COMMIT);
        }
    }

    private void end(Transaction transaction, TransactionResult result) {
        String id = id();
        ProducerIdAndEpoch present = producer;
        requests.send(
                        coordinator(),
                        "end transaction",
                        there -> there.coordinate(coordinator -> coordinator.end(id, present, result, version)))
                .whenComplete((next, error) -> {
                    if (error == null) {
                        if (result == TransactionResult.COMMIT) {
                            world.counts.add("transaction is committed");
                            ledger.committed(transaction);
                        } else {
                            world.counts.add("transaction is aborted");
                            ledger.discarded(transaction);
                        }
                        if (version.supportsEpochBump()) {
                            goOnAs(next);
                        }
                        later(this::transact);
                    } else if (LeaderRequests.mayRetry(error)) {
                        later(() -> end(transaction, result));
                    } else {
                        world.counts.add("end of a transaction is refused");
                        abandon(transaction);
                    }
                });
    }

    /** The next producer ends it, or the coordinator when its time is over. */
    private void abandon(Transaction transaction) {
        ledger.discarded(transaction);
        ids += random.below(2);
        later(this::begin);
    }

    @Override
    public String toString() {
        return "transactor " + id() + " as " + producer;
    }
}
