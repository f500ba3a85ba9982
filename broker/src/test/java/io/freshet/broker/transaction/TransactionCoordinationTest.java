// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.MemoryPartitionLogs.MemoryLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransactionCoordinationTest {
    private static final long LOOKS_MS = 10_000;

    private static final int PARTITIONS = 16;
    private static final TopicPartition FIRST = new TopicPartition("t", 0);

    private ControlFixture broker;
    private TransactionCoordination coordination;
    private ProducerIdAndEpoch producer;

    @BeforeEach
    void start() {
        start(Map.of());
    }

    private void start(Map<String, String> overrides) {
        broker = new ControlFixture(overrides);
        broker.cluster.createTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, 2);
        broker.cluster.createTopic("t", PARTITIONS);
        coordination = broker.transactions;
        producer = Awaitility.await()
                .ignoreExceptions() // until the partition is loaded
                .until(
                        () -> coordination
                                .initProducerId("tx", 60_000, Optional.empty())
                                .get(),
                        given -> given.epoch >= 0);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private MemoryLog stateLog() {
        return broker.partitions
                .ownedLog(new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, coordination.partitionFor("tx")))
                .orElseThrow();
    }

    private static void awaitUnwritten(MemoryLog log, int records) {
        Awaitility.await().untilAsserted(() -> {
            synchronized (log) { // An append holds this lock until it has queued its write.
                assertThat(log.logEndOffset - log.highWatermark).isEqualTo(records);
            }
        });
    }

    /** Completes one WAL write, with everything that has been appended so far, and holds the next. */
    private Runnable write(Runnable held) {
        Runnable next = broker.partitions.hold();
        held.run();
        return next;
    }

    /** Commits a transaction, and holds the write of its marker. */
    private Runnable commit(TransactionVersion version) throws Exception {
        coordination.addPartitions("tx", producer, Set.of(FIRST), version).get();
        Runnable outcome = broker.partitions.hold();
        CompletableFuture<ProducerIdAndEpoch> ended =
                coordination.end("tx", producer, TransactionResult.COMMIT, version);
        awaitUnwritten(stateLog(), 1);
        Runnable marker = write(outcome);
        ProducerIdAndEpoch next = ended.get();
        producer = version.supportsEpochBump() ? next : producer;
        awaitUnwritten(broker.partitions.ownedLog(FIRST).orElseThrow(), 1);
        return marker;
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_2"})
    void theCompletionAndAllWaitingAdditionsShareOneWrite(TransactionVersion version) throws Exception {
        Runnable marker = commit(version);
        List<CompletableFuture<Void>> additions = IntStream.range(0, PARTITIONS)
                .mapToObj(i -> coordination.addPartitions("tx", producer, Set.of(new TopicPartition("t", i)), version))
                .toList();
        coordination.find("tx").get(); // runs after the first attempts
        long outcomeEndOffset = stateLog().highWatermark;
        assertThat(stateLog().logEndOffset).as("before the marker is durable").isEqualTo(outcomeEndOffset);

        Runnable completion = write(marker);
        awaitUnwritten(stateLog(), 1 + PARTITIONS);
        assertThat(additions).noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(
                        () -> coordination.verify("tx", producer, Set.of(FIRST)).get())
                .hasCauseInstanceOf(ConcurrentTransactionsException.class);

        write(completion);
        for (CompletableFuture<Void> addition : additions) {
            addition.get();
        }
        assertThat(coordination.find("tx").get().orElseThrow().topicPartitions())
                .hasSize(PARTITIONS);
        assertThat(stateLog()
                        .read(outcomeEndOffset, 1, Long.MAX_VALUE, true)
                        .get()
                        .endOffset())
                .as("the end of the completion's batch")
                .isEqualTo(stateLog().logEndOffset);
    }

    @Test
    void anAdditionFailsIfTheMarkersTakeTooLong() throws Exception {
        commit(TransactionVersion.TV_2);
        CompletableFuture<Void> addition =
                coordination.addPartitions("tx", producer, Set.of(FIRST), TransactionVersion.TV_2);
        coordination.find("tx").get();
        broker.scheduler.advance(EndingTransactions.MAX_WAIT_MS);
        assertThatThrownBy(addition::get).hasCauseInstanceOf(ConcurrentTransactionsException.class);
    }

    @Test
    void anOutcomeThatBecomesDurableTooLateForItsProducerIsDeliveredToo() throws Exception {
        broker.close();
        start(Map.of("request.timeout.ms", "500"));
        coordination
                .addPartitions("tx", producer, Set.of(new TopicPartition("t", 0)), TransactionVersion.TV_0)
                .get();
        Runnable goOn = broker.partitions.hold();
        assertThatThrownBy(() -> coordination
                        .end("tx", producer, TransactionResult.COMMIT, TransactionVersion.TV_0)
                        .get())
                .hasCauseInstanceOf(TimeoutException.class);
        goOn.run();

        Awaitility.await().untilAsserted(() -> {
            broker.scheduler.advance(LOOKS_MS);
            assertThat(coordination.find("tx").get().orElseThrow().txnState())
                    .isEqualTo(TransactionState.COMPLETE_COMMIT);
        });
    }
}
