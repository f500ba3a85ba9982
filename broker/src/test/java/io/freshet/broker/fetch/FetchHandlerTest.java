// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import static io.freshet.broker.fake.ScriptedPartitions.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.traffic.TopicTraffic.Totals;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.SlicedRecords;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

class FetchHandlerTest extends FetchFixture {
    @Test
    void withoutTheLeaseAConsumerBeyondTheEndIsNotReset() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1, 2)).advance();
        LedPartitions<PartitionQueries> led = partitions.led();
        FetchHandler extended = new FetchHandler(
                new LedPartitions<>(led.open(), led.image(), () -> false, log -> true),
                FetchSessions.create(Clock.system(), 16),
                scheduler,
                FetchHandler.DEFAULT_MAX_BYTES,
                new SimpleMeterRegistry(),
                Permissions.ALL);
        FakeRequest within =
                new FakeRequest(fetch(partition, from(partition, 0, 1 << 20)).build(NEWEST));
        FakeRequest beyond =
                new FakeRequest(fetch(partition, from(partition, 3, 1 << 20)).build(NEWEST));

        extended.handle(within);
        extended.handle(beyond);

        assertRecords(only(within), 1);
        assertThat(only(beyond).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void aBrokerThatMayHaveBeenReplacedReturnsRecordsButNotTheEnd() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1, 2)).advance();
        LedPartitions<PartitionQueries> led = partitions.led();
        FetchHandler isolated = new FetchHandler(
                new LedPartitions<>(led.open(), led.image(), () -> false, log -> false, log -> true),
                FetchSessions.create(Clock.system(), 16),
                scheduler,
                FetchHandler.DEFAULT_MAX_BYTES,
                new SimpleMeterRegistry(),
                Permissions.ALL);
        FakeRequest within =
                new FakeRequest(fetch(partition, from(partition, 0, 1 << 20)).build(NEWEST));
        FakeRequest atEnd = new FakeRequest(fetch(partition, from(partition, partition.highWatermark(), 1 << 20))
                .build(NEWEST));

        isolated.handle(within);
        isolated.handle(atEnd);

        assertRecords(only(within), 1);
        assertThat(only(atEnd).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void returnsTailDataAtOnce() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1, 2)).add(batch(2, 3)).advance();

        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)));

        FetchResponseData.PartitionData response = only(request);
        assertRecords(response, 2);
        assertThat(response.highWatermark()).isEqualTo(3);
        assertThat(response.lastStableOffset()).isEqualTo(3);
        assertThat(response.logStartOffset()).isZero();
        assertThat(response.preferredReadReplica()).isEqualTo(-1);
        assertThat(response.abortedTransactions()).isNull();
        assertThat(partition.reads).isEqualTo(1);
        assertThat(scheduler.taskCount()).isZero();
        ((SlicedRecords) response.records()).release();
        assertThat(partition.references).hasValue(0);
    }

    @Test
    void readsOnThroughShortSegmentsUntilItHasTheMinimum() {
        ScriptedPartition partition = partitions.open("a");
        for (int offset = 0; offset < 10; offset++) {
            partition.add(batch(offset, 1));
        }
        partition.advance();
        int batchBytes = batch(0, 1).sizeInBytes();
        partition.maxReadBytes = batchBytes;

        FakeRequest request =
                send(fetch(6 * batchBytes, Map.of(partition.id().topicPartition(), from(partition, 0, 1 << 20))));

        assertRecords(only(request), 6);
        ((SlicedRecords) only(request).records()).release();
    }

    @Test
    void respondsByTopicNameInOldVersions() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1)).advance();
        for (short version = 4; version <= 12; version++) {
            FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)), version);
            assertRecords(only(request), 1);
            assertThat(request.response(FetchResponse.class)
                            .data()
                            .responses()
                            .get(0)
                            .topic())
                    .isEqualTo("a");
        }
    }

    @Test
    void waitsForTheHighWatermarkWithoutATimer() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)));
        assertThat(request.hasResponse()).isFalse();

        partition.add(batch(0, 1));
        assertThat(request.hasResponse()).isFalse();
        partition.advance();

        assertRecords(only(request), 1);
        assertThat(partition.listeners).isEmpty();
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void aWaitingFetchContinuesOnItsEventLoopOnceForSeveralAppends() {
        List<Runnable> eventLoop = new ArrayList<>();
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request =
                send(fetch(partition, from(partition, 0, 1 << 20))).onEventLoop(eventLoop::add);
        partition.add(batch(0, 1)).advance();
        partition.add(batch(1, 1)).advance();
        assertThat(partition.reads).isZero();
        assertThat(eventLoop).hasSize(1);
        eventLoop.get(0).run();
        assertRecords(only(request), 2);
    }

    @Test
    void returnsEmptyWhenTheTimeIsUp() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)));

        scheduler.advance(WAIT_MS - 1);
        assertThat(request.hasResponse()).isFalse();
        scheduler.advance(1);

        assertThat(only(request).records()).isSameAs(MemoryRecords.EMPTY);
        assertThat(partition.listeners).isEmpty();
        partition.add(batch(0, 1)).advance();
        only(request);
    }

    @Test
    void waitsNoLongerThanHalfAMinuteWhateverTheClientAllows() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = send(FetchRequest.Builder.forConsumer(
                        NEWEST,
                        Integer.MAX_VALUE,
                        1,
                        Map.of(partition.id().topicPartition(), from(partition, 0, 1 << 20)))
                .metadata(FetchMetadata.LEGACY)
                .setMaxBytes(1 << 20));

        scheduler.advance(FetchHandler.MAX_WAIT_MS - 1);
        assertThat(request.hasResponse()).isFalse();
        scheduler.advance(1);

        assertThat(only(request).records()).isSameAs(MemoryRecords.EMPTY);
    }

    @Test
    void readsEachBatchOnceWhileItWaitsForMinBytes() {
        ScriptedPartition partition = partitions.open("a");
        int batchBytes = batch(0, 1).sizeInBytes();
        FakeRequest request =
                send(fetch(3 * batchBytes, Map.of(partition.id().topicPartition(), from(partition, 0, 1 << 20))));

        partition.add(batch(0, 1)).advance();
        partition.add(batch(1, 1)).advance();
        assertThat(request.hasResponse()).isFalse();
        assertThat(partition.reads).isEqualTo(2);
        partition.add(batch(2, 1)).advance();

        assertRecords(only(request), 3);
        assertThat(partition.reads).isEqualTo(3);
        assertThat(partition.references).hasValue(3);
    }

    @Test
    void hidesWhatIsNotStableFromReadCommitted() {
        ScriptedPartition partition = partitions.open("a");
        partition.aborted.add(new AbortedTransaction(7, 0, 0, 1));
        partition.aborted.add(new AbortedTransaction(8, 5, 6, 7));
        partition.add(batch(0, 1)).add(batch(1, 1)).advance();
        partition.lastStableOffset = 1;

        FakeRequest request =
                send(fetch(partition, from(partition, 0, 1 << 20)).isolationLevel(IsolationLevel.READ_COMMITTED));

        FetchResponseData.PartitionData response = only(request);
        assertRecords(response, 1);
        assertThat(response.lastStableOffset()).isEqualTo(1);
        assertThat(response.highWatermark()).isEqualTo(2);
        assertThat(response.abortedTransactions())
                .containsExactly(new FetchResponseData.AbortedTransaction()
                        .setProducerId(7)
                        .setFirstOffset(0));
    }

    @Test
    void dropsCommittedReadsThatWereDeletedDuringTheWait() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = waitingWithAnAbortedRecord(partition);

        partition.trim(1);
        partition.abortedFailure = new FreshetException(ErrorKind.INVALID, "deleted");
        scheduler.advance(WAIT_MS);

        assertThat(only(request).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
        assertThat(partition.references).hasValue(0);
    }

    @Test
    void returnsNoRecordsIfLogCompactionRanDuringTheWait() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = waitingWithAnAbortedRecord(partition);

        partition.removeBatch(0);
        partition.aborted.clear();
        partition.rewriteCount++;
        scheduler.advance(WAIT_MS);

        assertThat(only(request).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(only(request).records()).isSameAs(MemoryRecords.EMPTY);
        assertThat(partition.references).hasValue(0);
    }

    private FakeRequest waitingWithAnAbortedRecord(ScriptedPartition partition) {
        partition.aborted.add(new AbortedTransaction(7, 0, 0, 1));
        partition.add(batch(0, 1)).add(batch(1, 1)).advance();
        FakeRequest request = send(fetch(100_000, Map.of(partition.id().topicPartition(), from(partition, 0, 1 << 20)))
                .isolationLevel(IsolationLevel.READ_COMMITTED));
        assertThat(partition.references).hasValue(2);
        return request;
    }

    @Test
    void givesOneBatchHoweverSmallTheLimits() {
        ScriptedPartition first = partitions.open("a");
        ScriptedPartition second = partitions.open("b");
        first.add(batch(0, 1)).add(batch(1, 1)).advance();
        second.add(batch(0, 1)).advance();
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        wanted.put(first.id().topicPartition(), from(first, 0, 1));
        wanted.put(second.id().topicPartition(), from(second, 0, 1));

        FetchResponse response = send(fetch(1, wanted).setMaxBytes(1)).response(FetchResponse.class);

        assertRecords(response.data().responses().get(0).partitions().get(0), 1);
        assertThat(response.data().responses().get(1).partitions().get(0).records())
                .isSameAs(MemoryRecords.EMPTY);
    }

    @Test
    void keepsTheWholeResponseBelowTheBrokersLimit() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1)).add(batch(1, 1)).add(batch(2, 1)).advance();
        FakeRequest request =
                new FakeRequest(fetch(partition, from(partition, 0, 1 << 20)).build(NEWEST));

        handler(2 * batch(0, 1).sizeInBytes()).handle(request);

        assertRecords(only(request), 2);
    }

    @Test
    void reportsWhatIsWrongWithARequest() {
        ScriptedPartition partition = partitions.open("a");
        partition.leaderEpoch = 5;
        partition.add(batch(0, 1)).add(batch(1, 1)).advance();
        partition.logStartOffset = 1;

        assertThat(errorOf(partition, from(partition, 0, 1000))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(errorOf(partition, from(partition, 3, 1000))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(errorOf(partition, from(partition, 1, 1000, Optional.of(4), Optional.empty())))
                .isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(errorOf(partition, from(partition, 1, 1000, Optional.of(6), Optional.empty())))
                .isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(errorOf(partition, from(partition, 1, 1000, Optional.of(5), Optional.of(9))))
                .isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(errorOf(partition, new PartitionData(Uuid.randomUuid(), 1, 0, 1000, Optional.empty())))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        partition.readFailure = new KafkaStorageException("broken");
        assertThat(errorOf(partition, from(partition, 1, 1000))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void countsForTheTopicWhatWasReadAndWhatFailed() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1, 2)).advance();
        MemoryRecords sent = batch(0, 1, 2);

        FetchResponseData.PartitionData response = only(send(fetch(partition, from(partition, 0, 1 << 20))));
        ((SlicedRecords) response.records()).release();
        ((SlicedRecords) only(send(fetch(partition, from(partition, 0, 1 << 20))))
                        .records())
                .release();
        errorOf(partition, from(partition, 9, 1000)); // the client begins elsewhere
        partition.readFailure = new KafkaStorageException("broken");
        errorOf(partition, from(partition, 0, 1000));

        int bytes = sent.sizeInBytes();
        assertThat(partition.load().topic().totals()).isEqualTo(new Totals(0, 0, 2 * bytes, 0, 0, 4, 1, 0, 0, 0, 0));
    }

    private Errors errorOf(ScriptedPartition partition, PartitionData wanted) {
        FetchResponseData.PartitionData response = only(send(fetch(partition, wanted)));
        assertThat(response.records().sizeInBytes()).isZero();
        return Errors.forCode(response.errorCode());
    }

    @Test
    void respondsToUnknownTopicsAndPartitionsByName() {
        ScriptedPartition partition = partitions.open("a");
        PartitionData wanted = from(partition, 0, 1000);
        for (TopicPartition unknown : List.of(new TopicPartition("b", 0), new TopicPartition("a", 1))) {
            assertThat(only(send(fetch(1, Map.of(unknown, wanted)), (short) 12)).errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
    }

    @Test
    void waitsForTheOthersWhenOnePartitionDoesNotExist() {
        ScriptedPartition partition = partitions.open("a");
        PartitionData wanted = from(partition, 0, 1000);
        Map<TopicPartition, PartitionData> byName =
                Map.of(partition.id().topicPartition(), wanted, new TopicPartition("deleted", 0), wanted);
        Map<TopicPartition, PartitionData> byId = Map.of(
                partition.id().topicPartition(),
                wanted,
                new TopicPartition("deleted", 0),
                new PartitionData(Uuid.randomUuid(), 0, 0, 1000, Optional.empty()));

        for (short version : new short[] {12, NEWEST}) {
            FakeRequest request = send(fetch(1, version == 12 ? byName : byId), version);
            assertThat(request.hasResponse()).isFalse();
            scheduler.advance(WAIT_MS);
            assertThat(request.response(FetchResponse.class).data().responses())
                    .extracting(
                            topic -> Errors.forCode(topic.partitions().get(0).errorCode()))
                    .containsOnlyOnce(Errors.NONE)
                    .containsAnyOf(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_ID);
        }
    }

    @Test
    void reportsWhereTheHistoryDiverged() {
        ScriptedPartition partition = partitions.open("a");
        partition.add(batch(0, 1)).add(batch(1, 1)).advance();
        partition.leaderEpoch = 4;
        partition.epochStarts.put(4, 1L);

        FetchResponseData.PartitionData response =
                only(send(fetch(partition, from(partition, 2, 1000, Optional.of(4), Optional.of(3)))));

        assertThat(response.errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(response.divergingEpoch().epoch()).isZero();
        assertThat(response.divergingEpoch().endOffset()).isEqualTo(1);
        assertThat(response.records()).isSameAs(MemoryRecords.EMPTY);
    }

    @Test
    void namesTheLeaderToOneThatAskedTheWrongBroker() {
        ScriptedPartition partition = partitions.open("a");
        partitions.resign(partition);

        FakeRequest request = send(fetch(partition, from(partition, 0, 1000)));

        FetchResponseData.PartitionData response = only(request);
        assertThat(response.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(response.currentLeader().leaderId()).isEqualTo(1);
        assertThat(request.response(FetchResponse.class).data().nodeEndpoints()).hasSize(1);
    }

    @Test
    void endsTheWaitWhenThePartitionIsLost() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest request = send(fetch(partition, from(partition, 0, 1000)));
        assertThat(request.hasResponse()).isFalse();

        partitions.resign(partition);

        assertThat(only(request).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void remembersASessionsPartitions() {
        ScriptedPartition first = partitions.open("a");
        ScriptedPartition second = partitions.open("b");
        FakeRequest opening = send(fetch(
                        0,
                        Map.of(
                                first.id().topicPartition(), from(first, 0, 1000),
                                second.id().topicPartition(), from(second, 0, 1000)))
                .metadata(FetchMetadata.INITIAL));
        scheduler.advance(WAIT_MS);
        int sessionId = opening.response(FetchResponse.class).sessionId();
        assertThat(sessionId).isNotZero();

        FakeRequest next = send(fetch(1, Map.of()).metadata(new FetchMetadata(sessionId, 1)));
        assertThat(next.hasResponse()).isFalse();
        second.add(batch(0, 1)).advance();

        assertRecords(only(next), 1);
        assertThat(next.response(FetchResponse.class).data().responses().get(0).topicId())
                .isEqualTo(second.id().topicId());
        FakeRequest stale = send(fetch(1, Map.of()).metadata(new FetchMetadata(sessionId, 1)));
        scheduler.advance(WAIT_MS);
        assertThat(stale.response(FetchResponse.class).error()).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void rejectsASessionThatItDoesNotKnow() {
        FakeRequest request = send(fetch(1, Map.of()).metadata(new FetchMetadata(1234, 1)));

        assertThat(request.response(FetchResponse.class).error()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void givesBackWhatItReadWhenTheSessionMovedOn() {
        ScriptedPartition partition = partitions.open("a");
        FakeRequest opening = send(fetch(partition, from(partition, 0, 1000)).metadata(FetchMetadata.INITIAL));
        scheduler.advance(WAIT_MS);
        int sessionId = opening.response(FetchResponse.class).sessionId();
        FakeRequest first = send(fetch(1, Map.of()).metadata(new FetchMetadata(sessionId, 1)));
        FakeRequest second = send(fetch(1, Map.of()).metadata(new FetchMetadata(sessionId, 2)));

        partition.add(batch(0, 1)).advance();

        assertThat(first.response(FetchResponse.class).error()).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(second.response(FetchResponse.class).error()).isEqualTo(Errors.NONE);
        assertThat(partition.references).hasValue(1);
    }

    /** The advance may come before the first look, between the looks, or after the fetch has begun to wait. */
    @Test
    void neverMissesAnAdvanceThatComesMeanwhile() throws Exception {
        ScriptedPartition partition = partitions.open("a");
        ExecutorService writer = Executors.newSingleThreadExecutor();
        try {
            for (int offset = 0; offset < 2000; offset++) {
                int next = offset;
                Future<?> advanced =
                        writer.submit(() -> partition.add(batch(next, 1)).advance());
                FakeRequest request = send(fetch(partition, from(partition, offset, 1 << 20))
                        .isolationLevel(IsolationLevel.READ_UNCOMMITTED));
                advanced.get();
                assertRecords(only(request), 1);
            }
        } finally {
            writer.shutdownNow();
        }
        assertThat(partition.listeners).isEmpty();
        assertThat(scheduler.taskCount()).isZero();
    }
}
