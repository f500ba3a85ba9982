// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.Urgency;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class TransactionalProduceTest extends ProduceFixture {
    @Test
    void aTransactionsFirstRecordsWaitForItsCoordinator() {
        FakeRequest first = transactional(0);
        FakeRequest second = transactional(1);
        assertThat(verifications).hasSize(1);
        assertThat(stream.waiting()).isZero();

        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.NONE));
        assertThat(verifications).as("the partition knows the transaction").hasSize(1);
        stream.durable(2);
        assertThat(responses(first).get(0).baseOffset()).isZero();
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }

    @Test
    void aTransactionContinuesIfItsPartitionIsReopenedDuringTheVerification() {
        FakeRequest first = transactional(0);
        ScriptedStream reopened = new ScriptedStream(4);
        partition = fixture.open(reopened);
        FakeRequest second = transactional(1);
        verifications.forEach(verification -> verification.complete(Map.of()));

        assertThat(codes(first)).containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(codes(second)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(partition.logEndOffset()).isZero();

        FakeRequest retry = transactional(0);
        verifications.get(2).complete(Map.of());
        reopened.durable(1);
        assertThat(codes(retry)).containsExactly(Errors.NONE);
    }

    @Test
    void recordsThatTheCoordinatorDoesNotKnowOfAreRejected() {
        FakeRequest late = transactional(0);
        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.INVALID_PRODUCER_EPOCH));
        assertThat(codes(late)).containsExactly(Errors.INVALID_PRODUCER_EPOCH);
        FakeRequest unknown = transactional(0);
        verifications.get(1).completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "no coordinator"));
        assertThat(responses(unknown).get(0).errorCode()).isNotZero();
        assertThat(partition.logEndOffset()).isZero();
    }

    @Test
    void aRequestWithSeveralProducerIdsOrEpochsIsRejected() {
        transactionalId = "tx";
        for (MemoryRecords other : List.of(ofTransaction(8, 0), ofTransaction(9, 1))) {
            FakeRequest request = send(-1, 12, part(0, other), part(1, ofTransaction(9, 0)));
            assertThat(verifications).isEmpty();
            assertThat(codes(request))
                    .containsExactly(Errors.INVALID_PRODUCER_ID_MAPPING, Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        assertThat(partition.logEndOffset()).isZero();
    }

    @Test
    void aBatchOfAnotherProducerCannotFollowAVerifiedBatch() {
        transactionalId = "tx";
        ByteBuffer both = ByteBuffer.allocate(1024)
                .put(ofTransaction(9, 0).buffer())
                .put(ofTransaction(8, 0).buffer())
                .flip();
        FakeRequest request = send(-1, 12, part(0, MemoryRecords.readableRecords(both)));
        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.NONE));

        assertThat(codes(request)).containsExactly(Errors.INVALID_RECORD);
        assertThat(partition.logEndOffset()).isZero();
    }

    private static MemoryRecords ofTransaction(long producerId, int epoch) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) epoch, 0, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
    }

    @Test
    void onlyTheRecordsOfAYoungTransactionAreExpedited() {
        transactional(0);
        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.NONE));
        stream.durable(1);
        for (int sequence = 1; sequence <= 2; sequence++) {
            nowNanos += 400_000_000;
            transactional(sequence);
            stream.durable(1);
        }
        assertThat(stream.urgencies).containsExactly(Urgency.AWAITED, Urgency.AWAITED, Urgency.NONE);
    }
}
