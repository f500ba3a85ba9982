// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.partition.ProducerSnapshots.Transactional;
import io.freshet.common.stream.LeaderEras;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A job commits offset 10 n in its transaction n, which begins at second n. The output, the offsets and the transaction state are on three brokers,
 * and each log ends at its own time.
 */
class GroupPositionsTest {
    private static final long PRODUCER = 7;
    private static final int COUNT = 5;
    private static final long END_MS = 6_000;
    private static final long START_OFFSET = 3;
    private static final TopicPartition OUT = new TopicPartition("out", 0);

    private TransactionVersion version = TransactionVersion.TV_2;
    private long skewMs;
    private long recentMs;
    private boolean isStranded;
    private int leaderEpoch;

    @ParameterizedTest
    @CsvSource({"TV_1,0", "TV_1,90", "TV_1,-90", "TV_2,0", "TV_2,5000", "TV_2,-900"})
    void theGroupResumesAfterTheLastTransactionThatAllLogsHave(TransactionVersion version, long skewMs) {
        this.version = version;
        this.skewMs = skewMs;
        long[] ends = {500, 1150, 1450, 2050, 2250, 2350, 2450, 2550, 3150, 5350, END_MS};
        for (long outputMs : ends) {
            for (long stateMs : ends) {
                for (long offsetsMs : Arrays.copyOfRange(ends, 2, ends.length)) {
                    long complete = Math.min((Math.min(outputMs, offsetsMs) - 400) / 1000, (stateMs - 300) / 1000);
                    GroupPositions positions = offsets(transactions(outputMs, 0, stateMs), 1, offsetsMs);
                    assertThat(positions.unverifiedGroups()).isEmpty();
                    long moved = moveOf(positions).orElse((offsetsMs - 200) / 1000 * 10);
                    assertThat(moved)
                            .as("output %d, state %d, offsets %d", outputMs, stateMs, offsetsMs)
                            .isEqualTo(Math.max(START_OFFSET, 10 * complete));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"TV_1", "TV_2"})
    void withACompactedStateTheMarkersOfEachBrokerDecide(TransactionVersion version) {
        this.version = version;
        assertThat(moveOf(offsets(transactions(END_MS, 5500, END_MS), 1, END_MS)))
                .isEmpty();
        assertThat(moveOf(offsets(transactions(2450, 5500, END_MS), 1, END_MS))).contains(20L);
        assertThat(moveOf(offsets(transactions(500, 5500, END_MS), 1, END_MS))).contains(START_OFFSET);

        assertThat(moveOf(offsets(transactions(END_MS, 5000, 5150), 1, END_MS)))
                .as("a running job may have written to any broker")
                .contains(START_OFFSET);

        recentMs = END_MS;
        assertThat(moveOf(offsets(transactions(2450, 5500, END_MS), 1, END_MS)))
                .as("an idle broker")
                .isEmpty();
        assertThat(moveOf(offsets(transactions(2450, 5000, END_MS), 1, END_MS)))
                .as("a stalled broker")
                .contains(20L);
        isStranded = true;
        assertThat(moveOf(offsets(transactions(2450, 5500, END_MS), 1, END_MS))).contains(20L);
    }

    @ParameterizedTest
    @CsvSource({"5500,4500", "5250,4250"})
    void earlierPointsSupplyTheCompactedCommitBeforeAnEndedOrOpenTransaction(long endMs, long earlierEndMs) {
        CompleteTransactions transactions = transactions(2450, 0, END_MS);
        GroupPositions positions = offsets(transactions, 5, endMs);
        positions.addEarlier(offsets(transactions, 4, earlierEndMs));
        assertThat(positions.needsEarlierPoint()).isTrue();
        assertThat(moveOf(positions)).contains(START_OFFSET);

        positions.addEarlier(offsets(transactions, 2, 3500));
        assertThat(positions.needsEarlierPoint()).isFalse();
        assertThat(moveOf(positions)).contains(20L);
    }

    @Test
    void nothingMovesAfterACleanStopOrForAnEarlierRestore() {
        assertThat(moveOf(offsets(new CompleteTransactions(Map.of(), 0, 0), 1, 5350)))
                .isEmpty();
        leaderEpoch = LeaderEras.next(0);
        assertThat(moveOf(offsets(transactions(2450, 0, END_MS), 1, END_MS))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TV_1,2450,true", "TV_2,2450,true", "TV_1,6000,false", "TV_2,6000,false"})
    void reportsAGroupWhoseIncompleteOffsetsAnotherProducerHasReplaced(
            TransactionVersion version, long outputMs, boolean isReported) {
        this.version = version;
        recentMs = 2 * END_MS;
        CompleteTransactions transactions = transactions(outputMs, 0, END_MS);
        transactions.compacted(END_MS);
        GroupPositions positions = offsets(transactions, COUNT + 1, END_MS);
        positions.replay(
                batch(PRODUCER + 1, 0, 10, END_MS),
                10,
                CoordinatorRecord.record(
                        new OffsetCommitKey().setGroup("group").setTopic("in"),
                        new ApiMessageAndVersion(new OffsetCommitValue().setOffset(60), (short) 4)));
        positions.endTransaction(batch(PRODUCER + 1, 1, 11, END_MS), true);
        assertThat(moveOf(positions)).isEmpty();
        assertThat(positions.unverifiedGroups().contains("group")).isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource({
        "the decision was recent, 0, , true",
        "the broker is idle, 6000, , false",
        "the broker stalled before the transaction, 6000, 3000, true",
        "the broker stalled after the transaction, 6000, 5900, false",
        "release 0.4.0 with a longer upload interval, 6000, -1, true"
    })
    void reportsAGroupThatMayHaveWrittenToAnotherBroker(
            String reason, long recentMs, Long behindSinceMs, boolean isReported) {
        this.recentMs = recentMs;
        CompleteTransactions transactions = transactions(END_MS, 5500, END_MS);
        if (behindSinceMs != null) {
            transactions.mayBeBehind(4, behindSinceMs);
        }
        GroupPositions positions = offsets(transactions, COUNT, END_MS);
        assertThat(moveOf(positions)).isEmpty();
        assertThat(positions.unverifiedGroups().contains("group")).as(reason).isEqualTo(isReported);
    }

    /** The epoch after this many transactions. */
    private short epoch(long ended) {
        return (short) (version.supportsEpochBump() ? ended : 0);
    }

    /** Within its second, a transaction writes output at 100 ms and offsets at 200, is decided at 300, and has its markers by 400. */
    private CompleteTransactions transactions(long outputMs, long stateFromMs, long stateMs) {
        long ended = (outputMs - 400) / 1000;
        boolean isOpen = (outputMs - 100) / 1000 > ended;
        Marker last = new Marker(epoch(ended), 1000 * ended + 305 - skewMs);
        Map<Long, Transactional> producers = ended == 0 && !isOpen
                ? Map.of()
                : Map.of(
                        PRODUCER,
                        new Transactional(PRODUCER, epoch(ended), isOpen, ended > 0, isOpen ? -1 : last.timeMs()));
        CompleteTransactions transactions = new CompleteTransactions(
                Map.of(
                        OUT,
                        new OutputPartition(1, isStranded, outputMs, producers, id -> Optional.of(last)),
                        new TopicPartition("other", 0),
                        new OutputPartition(4, false, 0, Map.of(), id -> Optional.empty())),
                recentMs,
                0);
        List<TxnTransitMetadata> states = new ArrayList<>(List.of(state(TransactionState.EMPTY, 0, 900)));
        for (int n = 1; n <= COUNT; n++) {
            states.add(state(TransactionState.ONGOING, n - 1, 1000L * n));
            states.add(state(TransactionState.PREPARE_COMMIT, n, 1000L * n + 300));
            states.add(state(TransactionState.COMPLETE_COMMIT, n, 1000L * n + 500));
        }
        states.stream()
                .filter(state ->
                        state.txnLastUpdateTimestamp() >= stateFromMs && state.txnLastUpdateTimestamp() < stateMs)
                .forEach(state -> transactions.replay(2, "job", state));
        return transactions;
    }

    private TxnTransitMetadata state(TransactionState state, int ended, long timeMs) {
        Set<TopicPartition> partitions = state == TransactionState.COMPLETE_COMMIT ? Set.of() : Set.of(OUT);
        return new TxnTransitMetadata(
                PRODUCER,
                -1,
                -1,
                epoch(ended),
                (short) -1,
                60_000,
                state,
                new HashSet<>(partitions),
                timeMs / 1000 * 1000,
                timeMs,
                version);
    }

    /** @param firstKept log compaction has removed the offsets of earlier transactions */
    private GroupPositions offsets(CompleteTransactions transactions, int firstKept, long endMs) {
        GroupPositions positions = new GroupPositions(transactions, leaderEpoch);
        OffsetCommitKey key = new OffsetCommitKey().setGroup("group").setTopic("in");
        for (int n = 1; 1000L * n + 200 < endMs; n++) {
            if (n >= firstKept) {
                positions.replay(
                        batch(PRODUCER, n - 1, 2L * (n - 1), 0),
                        2L * (n - 1),
                        CoordinatorRecord.record(
                                key, new ApiMessageAndVersion(new OffsetCommitValue().setOffset(10L * n), (short) 4)));
            }
            if (1000L * n + 400 < endMs) {
                positions.endTransaction(batch(PRODUCER, n, 2L * n - 1, 1000L * n + 305 + skewMs), true);
            }
        }
        positions.endReplay();
        return positions;
    }

    private RecordBatch batch(long producerId, int ended, long offset, long timeMs) {
        return MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producerId, epoch(ended), 0, 0, new SimpleRecord(timeMs, new byte[0]))
                .firstBatch();
    }

    private static Optional<Long> moveOf(GroupPositions positions) {
        List<Long> moves = new ArrayList<>();
        positions.clamp(new Input(), (offset, correction) -> moves.add(offset.to()));
        return moves.stream().findFirst();
    }

    private static final class Input implements OffsetClamps.Bounds {
        @Override
        public TopicsImage topics() {
            return TopicsImage.EMPTY.including(new TopicImage("in", Uuid.ONE_UUID, Map.of()));
        }

        @Override
        public long startOffset(TopicImage topic, int partition) {
            return START_OFFSET;
        }

        @Override
        public long endOffset(TopicImage topic, int partition) {
            return 1000;
        }
    }
}
