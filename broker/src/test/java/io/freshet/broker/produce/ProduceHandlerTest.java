// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.broker.traffic.TopicTraffic.Totals;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.Urgency;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ProduceHandlerTest extends ProduceFixture {
    @Test
    void acksAllAndOneWaitForDurability() {
        for (int acks : new int[] {-1, 1}) {
            FakeRequest request = send(acks, 9, part(0, PartitionFixture.plain(2)));
            assertThat(request.ends()).isEmpty();
            stream.durable(1);
            assertThat(responses(request).get(0).errorCode()).isZero();
            assertThat(responses(request).get(0).baseOffset()).isEqualTo(acks == -1 ? 0 : 2);
            assertThat(responses(request).get(0).logStartOffset()).isZero();
        }
    }

    @Test
    void theEventLoopSendsTheResponse() {
        List<Runnable> eventLoop = new ArrayList<>();
        path = request -> new DelegatingRequest(request) {};
        FakeRequest request = send(-1, 9, part(0, PartitionFixture.plain(2))).onEventLoop(eventLoop::add);
        stream.durable(1);
        assertThat(request.ends()).isEmpty();
        eventLoop.forEach(Runnable::run);
        assertThat(codes(request)).containsExactly(Errors.NONE);
    }

    @Test
    void aLateLeaseOnlyDelaysWrites() {
        FakeRequest before = send(-1, 9, part(0, PartitionFixture.plain(2)));
        mayServe = false;
        isLeaseLate = true;
        stream.durable(1);
        FakeRequest during = send(-1, 9, part(0, PartitionFixture.plain(2)));
        scheduler.advance(100);
        assertThat(before.ends()).isEmpty();
        assertThat(stream.waiting()).isZero();

        mayServe = true;
        isLeaseLate = false;
        FakeRequest after = send(-1, 9, part(0, PartitionFixture.plain(2)));
        waits.wake();
        scheduler.advance(0);
        stream.durable(2);
        assertThat(List.of(before, during, after))
                .map(request -> responses(request).get(0).baseOffset())
                .containsExactly(0L, 2L, 4L);
    }

    @Test
    void writesFailIfALateLeaseIsNotRenewed() {
        FakeRequest before = send(-1, 9, part(0, PartitionFixture.plain(2)));
        mayServe = false;
        isLeaseLate = true;
        stream.durable(1);
        FakeRequest during = send(-1, 9, part(0, PartitionFixture.plain(2)));

        isLeaseLate = false;
        scheduler.advance(250);
        assertThat(codes(before)).containsExactly(Errors.REQUEST_TIMED_OUT);
        assertThat(codes(during)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void nothingIsAcknowledgedAfterTheLease() {
        FakeRequest before = send(-1, 9, part(0, PartitionFixture.plain(2)));
        mayServe = false;
        stream.durable(1);
        assertThat(responses(before).get(0).errorCode()).isEqualTo(Errors.REQUEST_TIMED_OUT.code());
        FakeRequest after = send(-1, 9, part(0, PartitionFixture.plain(2)));
        assertThat(responses(after).get(0).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(stream.waiting()).isZero();
        mayServe = true;
        FakeRequest again = send(-1, 9, part(0, PartitionFixture.plain(2)));
        stream.durable(1);
        assertThat(responses(again).get(0).errorCode()).isZero();
    }

    @Test
    void featureStagesRunInTheirDeclaredOrder() {
        List<FeatureStage> passed = new ArrayList<>();
        for (FeatureStage stage : List.of(FeatureStage.ROUTING, FeatureStage.CLIENT_ZONE, FeatureStage.RELAY)) {
            handler.install(stage, next -> request -> {
                passed.add(stage);
                next.handle(request);
            });
        }

        send(-1, 9, part(0, ofProducer(0)));

        assertThat(passed).containsExactly(FeatureStage.CLIENT_ZONE, FeatureStage.ROUTING, FeatureStage.RELAY);
        assertThat(stream.waiting()).isOne();
        stream.durable(1);
    }

    @Test
    void acksZeroIsSilentUnlessItFails() {
        FakeRequest good = send(0, 9, part(0, PartitionFixture.plain(1)));
        assertThat(good.ends()).containsExactly(FakeRequest.NOTHING);
        assertThat(stream.waiting()).isEqualTo(1);
        assertThat(good.effect()).isNotDone();
        stream.durable(1);
        assertThat(good.effect()).isCompletedWithValue(null);
        FakeRequest bad = send(0, 9, part(7, PartitionFixture.plain(1)));
        assertThat(bad.disconnected()).isCompleted();
    }

    @Test
    void acksZeroNotifiesItsConnectionOfALaterFailure() {
        FakeRequest request = send(0, 9, part(0, PartitionFixture.plain(1)));
        stream.fail();
        assertThat(request.effect()).isCompletedExceptionally();
    }

    @Test
    void oneRequestMayFailInPart() {
        FakeRequest request = send(
                -1,
                12,
                part(0, PartitionFixture.plain(1)),
                part(1, PartitionFixture.plain(1)),
                part(9, PartitionFixture.plain(1)));
        assertThat(request.ends()).isEmpty();
        stream.durable(1);
        assertThat(codes(request))
                .containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(responses(request).get(1).currentLeader().leaderId()).isEqualTo(5);
        assertThat(responses(request).get(1).currentLeader().leaderEpoch()).isEqualTo(3);
        assertThat(responses(request).get(2).currentLeader().leaderId()).isEqualTo(-1);
    }

    @Test
    void badRequestsHaveKafkasCodes() {
        assertThat(codes(send(2, 9, part(0, PartitionFixture.plain(1))))).containsExactly(Errors.INVALID_REQUIRED_ACKS);
        assertThat(codes(send(-1, 9, part(0, null)))).containsExactly(Errors.INVALID_RECORD);
        assertThat(codes(send(-1, 9, part(0, MemoryRecords.EMPTY)))).containsExactly(Errors.INVALID_RECORD);
        MemoryRecords corrupt = PartitionFixture.plain(1);
        corrupt.buffer().putInt(17, 1);
        assertThat(codes(send(-1, 9, part(0, corrupt)))).containsExactly(Errors.CORRUPT_MESSAGE);
        MemoryRecords transactional = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 9, (short) 0, 0, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
        assertThat(codes(send(-1, 9, part(0, transactional))))
                .containsExactly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(codes(send(-1, 13, part(0, PartitionFixture.plain(1))))).containsExactly(Errors.UNKNOWN_TOPIC_ID);
        fixture.topicConfig.put("cleanup.policy", "compact");
        FakeRequest noKey = send(
                -1,
                9,
                part(
                        0,
                        MemoryRecords.withRecords(
                                Compression.NONE,
                                new SimpleRecord(PartitionFixture.NOW_MS, new byte[1], new byte[1]),
                                new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]))));
        assertThat(codes(noKey)).containsExactly(Errors.INVALID_RECORD);
        assertThat(responses(noKey).get(0).recordErrors().get(0).batchIndex()).isEqualTo(1);
        assertThat(responses(noKey).get(0).logStartOffset()).isZero();
        fixture.topicConfig.put("max.message.bytes", "70");
        assertThat(codes(send(-1, 9, part(0, PartitionFixture.plain(3))))).containsExactly(Errors.MESSAGE_TOO_LARGE);
        assertThat(partition.logEndOffset()).isZero();
    }

    @Test
    void aPartitionNamedTwiceGetsTheRecordsNamedLast() {
        FakeRequest request =
                send(-1, 12, part(0, PartitionFixture.plain(1)), part(0, PartitionFixture.plain(3)), part(1, null));
        stream.durable(1);
        assertThat(codes(request)).containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void whatIsNotDurableInTimeGetsAResponseOnce() {
        timeoutMs = 7_000;
        FakeRequest request = send(-1, 9, part(0, PartitionFixture.plain(1)));
        nowNanos = 6_999_000_000L;
        scheduler.advance(1000);
        assertThat(request.ends()).isEmpty();
        nowNanos = 7_000_000_000L;
        scheduler.advance(1000);
        assertThat(codes(request)).containsExactly(Errors.REQUEST_TIMED_OUT);
        stream.durable(1);
        assertThat(partition.highWatermark()).isEqualTo(1);
    }

    @Test
    void aTimeoutDoesNotBoundTheLeadersOwnWrite() {
        FakeRequest request = send(1, 9, part(0, PartitionFixture.plain(1)));
        nowNanos = 60_000_000_000L;
        scheduler.advance(1000);
        assertThat(request.ends()).isEmpty();
        stream.durable(1);
        assertThat(codes(request)).containsExactly(Errors.NONE);
    }

    @Test
    void aTimeoutOfNothingLeavesTheWalItsTime() {
        for (int timeout : new int[] {0, -1, Integer.MIN_VALUE}) {
            timeoutMs = timeout;
            FakeRequest request = send(-1, 9, part(0, PartitionFixture.plain(1)));
            nowNanos = 1_000_000_000L;
            scheduler.advance(1000);
            assertThat(request.ends()).isEmpty();
            stream.durable(1);
            assertThat(codes(request)).containsExactly(Errors.NONE);
        }
    }

    @Test
    void requestsThatWaitedForAPartitionThatLeftNameItsNewLeader() {
        handler.moving(true);
        partition.park();
        FakeRequest waiting = send(-1, 12, part(0, PartitionFixture.plain(1)));
        partition.rejectParked();
        handler.moving(false);
        scheduler.advance(0);
        assertThat(codes(waiting)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(responses(waiting).get(0).currentLeader().leaderId()).isEqualTo(5);
        assertThat(stream.waiting()).isZero();
    }

    @Test
    void requestsWaitForAPartitionThatComes() {
        Set<TopicPartition> arriving = new HashSet<>(Set.of(new TopicPartition("t", 0)));
        ProduceHandler coming = new ProduceHandler(
                new AppendTargets(
                        new LedPartitions<>(
                                id -> arriving.contains(id) ? Optional.empty() : Optional.of(partition),
                                ProduceFixture::image,
                                () -> true),
                        arriving::contains),
                verifier,
                () -> true,
                fixture.clock,
                scheduler,
                waits,
                new SimpleMeterRegistry(),
                Permissions.ALL);
        coming.moving(true);
        FakeRequest request = request(-1, 12, part(0, PartitionFixture.plain(1)));
        coming.handle(request);
        assertThat(request.ends()).isEmpty();
        arriving.clear();
        coming.moving(false);
        scheduler.advance(0);
        stream.durable(1);
        assertThat(codes(request)).containsExactly(Errors.NONE);
    }

    @Test
    void recordsThatAFailedWalMayHaveWrittenAreNotCalledRejected() {
        FakeRequest request = send(-1, 9, part(0, PartitionFixture.plain(1)));
        stream.fail();
        assertThat(codes(request)).containsExactly(Errors.REQUEST_TIMED_OUT);
        assertThat(codes(send(-1, 9, part(0, PartitionFixture.plain(1)))))
                .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aFullLaneIsReportedInACodeThatEveryProducerRetries() {
        stream.rejection = new FreshetException(ErrorKind.THROTTLED, "full");
        assertThat(codes(send(1, 3, part(0, PartitionFixture.plain(1)))))
                .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void countsForTheTopicWhatWasWrittenAndWhatWasRejected() {
        MemoryRecords records = PartitionFixture.plain(2);
        int bytes = records.sizeInBytes();
        send(-1, 9, part(0, records));
        stream.durable(1);
        send(7, 9, part(0, PartitionFixture.plain(1))); // there are no such acks
        send(-1, 9, part(1, PartitionFixture.plain(1))); // not led here
        mayServe = false;
        send(-1, 9, part(0, PartitionFixture.plain(1)));
        assertThat(partition.load().topic().totals()).isEqualTo(new Totals(bytes, 2, 0, 2, 1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void aProducerThatWaitsForEachRecordIsReportedToTheWal() {
        for (int i = 0; i < 4; i++) {
            send(-1, 9, part(0, PartitionFixture.plain(1)));
            nowNanos += 250_000_000;
            stream.durable(1);
        }
        assertThat(stream.urgencies).containsExactly(Urgency.NONE, Urgency.NONE, Urgency.BLOCKED, Urgency.BLOCKED);
    }
}
