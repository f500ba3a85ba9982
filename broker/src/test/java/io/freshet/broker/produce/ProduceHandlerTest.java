// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.broker.traffic.TopicTraffic.Totals;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.wal.Urgency;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProduceHandlerTest {
    private final PartitionFixture fixture = new PartitionFixture();
    private final ScriptedStream stream = new ScriptedStream(3);
    private Partition partition = fixture.open(stream);
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<FakeRequest> requested = new ArrayList<>();
    private UnaryOperator<KafkaRequest> path = UnaryOperator.identity();
    private long nowNanos;
    private boolean mayServe = true;
    private boolean isLeaseLate;
    private boolean isOpen = true;
    private int timeoutMs = 1000;
    private @Nullable String transactionalId;
    private final List<CompletableFuture<Map<TopicPartition, Errors>>> verifications = new ArrayList<>();
    private final TransactionVerifier verifier = (producer, partitions, support) -> {
        CompletableFuture<Map<TopicPartition, Errors>> verification = new CompletableFuture<>();
        verifications.add(verification);
        return verification;
    };
    private final ProduceHandler handler = new ProduceHandler(
            new AppendTargets(
                    new LedPartitions<>(
                            id -> isOpen && id.equals(new TopicPartition("t", 0))
                                    ? Optional.of(partition)
                                    : Optional.empty(),
                            ProduceHandlerTest::image,
                            () -> mayServe),
                    id -> false,
                    () -> isLeaseLate,
                    () -> null),
            verifier,
            () -> true,
            new Clock() {
                @Override
                public long wallMs() {
                    return PartitionFixture.NOW_MS;
                }

                @Override
                public long nanoTime() {
                    return nowNanos;
                }
            },
            scheduler,
            new SimpleMeterRegistry(),
            Permissions.ALL);

    private static MetadataImage image() {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new TopicRecord().setName("t").setTopicId(PartitionFixture.ID.topicId()));
        for (int i = 0; i < 2; i++) {
            delta.replay(new PartitionRecord()
                    .setTopicId(PartitionFixture.ID.topicId())
                    .setPartitionId(i)
                    .setReplicas(List.of(5))
                    .setIsr(List.of(5))
                    .setLeader(5)
                    .setLeaderEpoch(3));
        }
        return delta.apply(new MetadataProvenance(1, 1, 0, true));
    }

    @AfterEach
    void allReferencesAreBack() {
        for (FakeRequest request : requested) {
            assertThat(request.references()).as("references").isZero();
            assertThat(request.ends()).as("answers").hasSize(1);
        }
    }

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
        scheduler.advance(100);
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
        scheduler.advance(100);
        assertThat(codes(before)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(codes(during)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void nothingIsAcknowledgedAfterTheLease() {
        FakeRequest before = send(-1, 9, part(0, PartitionFixture.plain(2)));
        mayServe = false;
        stream.durable(1);
        assertThat(responses(before).get(0).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        FakeRequest after = send(-1, 9, part(0, PartitionFixture.plain(2)));
        assertThat(responses(after).get(0).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(stream.waiting()).isZero();
        mayServe = true;
        FakeRequest again = send(-1, 9, part(0, PartitionFixture.plain(2)));
        stream.durable(1);
        assertThat(responses(again).get(0).errorCode()).isZero();
    }

    /** The later batch was sent before the first one's response arrived, and the partition opens between the two. */
    @Test
    void aLaterBatchDoesNotOvertakeOneThatWasRejected() {
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(0))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        assertThat(codes(send(-1, 9, part(0, ofProducer(1))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        FakeRequest first = send(-1, 9, part(0, ofProducer(0)));
        FakeRequest second = send(-1, 9, part(0, ofProducer(1)));
        stream.durable(2);
        assertThat(responses(first).get(0).baseOffset()).isZero();
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }

    @Test
    void aGapThatARejectionHasJustCausedIsRetriable() {
        send(-1, 9, part(0, ofProducer(0)));
        stream.durable(1);
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(1))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        assertThat(codes(send(-1, 9, part(0, ofProducer(2))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);

        nowNanos += RejectedBatchOrder.ABANDONED_NS;
        assertThat(codes(send(-1, 9, part(0, ofProducer(2))))).containsExactly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatTimedOutWhileItWasHeld() {
        stream.overloaded = true;
        handler.overloaded(true);
        FakeRequest held = send(-1, 9, part(0, ofProducer(0)));
        nowNanos += 60_000_000_000L;
        scheduler.advance(500);
        assertThat(codes(held)).containsExactly(Errors.REQUEST_TIMED_OUT);
        stream.overloaded = false;
        handler.overloaded(false);

        assertOnlyTheFirstBatchIsAccepted(stream);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatTheWalLost() {
        FakeRequest lost = send(-1, 9, part(0, ofProducer(0)));
        stream.fail();
        assertThat(codes(lost)).containsExactly(Errors.REQUEST_TIMED_OUT);
        ScriptedStream reopened = stream.reopened(3, null);
        partition = fixture.open(reopened);

        assertOnlyTheFirstBatchIsAccepted(reopened);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatCouldNotBeVerified() {
        FakeRequest first = transactional(0);
        FakeRequest second = transactional(1);
        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.COORDINATOR_LOAD_IN_PROGRESS));
        FakeRequest third = transactional(2);
        verifications.get(1).complete(Map.of(new TopicPartition("t", 0), Errors.NONE));

        assertThat(codes(first)).containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(codes(second)).as("shares the first verification").containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(codes(third)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /** A proxy rejects a client without a zone at first, and relays its later requests. */
    @Test
    void aRelayedBatchDoesNotOvertakeOneThatTheProxyRejected() {
        nowNanos += 3_600_000_000_000L;
        path = request -> new DelegatingRequest(request) {
            @Override
            public boolean isRelayed() {
                return true;
            }
        };

        assertOnlyTheFirstBatchIsAccepted(stream);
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

    private void assertOnlyTheFirstBatchIsAccepted(ScriptedStream open) {
        FakeRequest overtaking = send(-1, 9, part(0, ofProducer(1)));
        assertThat(open.waiting()).isZero();
        assertThat(codes(overtaking)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        FakeRequest first = send(-1, 9, part(0, ofProducer(0)));
        open.durable(1);
        assertThat(responses(first).get(0).baseOffset()).isZero();
    }

    /** The producer may have since written the rejected batch on another broker. */
    @Test
    void aProducerThatThePartitionKnowsGoesOn() {
        send(-1, 9, part(0, ofProducer(0)));
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(0))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        FakeRequest next = send(-1, 9, part(0, ofProducer(1)));
        stream.durable(2);
        assertThat(responses(next).get(0).errorCode()).isZero();
    }

    private static MemoryRecords ofProducer(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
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
    void requestsWaitInOrderWhileTheirPartitionMayLeave() {
        handler.moving(true);
        partition.park();
        FakeRequest first = send(-1, 12, part(0, PartitionFixture.plain(1)));
        FakeRequest second = send(-1, 12, part(0, PartitionFixture.plain(2)));
        scheduler.advance(100);
        assertThat(first.ends()).isEmpty();
        assertThat(stream.waiting()).isZero();
        partition.unpark();
        handler.moving(false);
        scheduler.advance(0);
        stream.durable(2);
        assertThat(responses(first).get(0).baseOffset()).isZero();
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }

    @Test
    void requestsWithoutAcksKeepTheirOrderAcrossTheConnectionsOfAClient() {
        handler.moving(true);
        partition.park();
        send(0, 12, part(0, PartitionFixture.plain(1)));
        partition.unpark();
        path = request -> new DelegatingRequest(request) {
            @Override
            public String connectionId() {
                return "another";
            }
        };
        send(0, 12, part(0, PartitionFixture.plain(2)));
        assertThat(stream.waiting()).isZero();

        handler.moving(false);
        scheduler.advance(0);
        stream.durable(1);
        assertThat(partition.highWatermark()).isEqualTo(1);
        stream.durable(1);
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void requestsOfAConnectionKeepTheirOrderWhateverTheirAcks() {
        handler.moving(true);
        partition.park();
        send(0, 12, part(0, PartitionFixture.plain(1)));
        partition.unpark();
        FakeRequest second = send(-1, 12, part(0, PartitionFixture.plain(2)));

        handler.moving(false);
        scheduler.advance(0);
        stream.durable(2);
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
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
                                ProduceHandlerTest::image,
                                () -> true),
                        arriving::contains),
                verifier,
                () -> true,
                fixture.clock,
                scheduler,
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

    private FakeRequest transactional(int sequence) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 9, (short) 0, sequence, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
        transactionalId = "tx";
        return send(-1, 12, part(0, records));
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

    private static PartitionProduceData part(int index, @Nullable MemoryRecords records) {
        return new PartitionProduceData().setIndex(index).setRecords(records);
    }

    private static List<PartitionProduceResponse> responses(FakeRequest request) {
        return request.response(ProduceResponse.class)
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }

    private static List<Errors> codes(FakeRequest request) {
        return responses(request).stream()
                .map(part -> Errors.forCode(part.errorCode()))
                .toList();
    }

    private FakeRequest send(int acks, int version, PartitionProduceData... parts) {
        FakeRequest request = request(acks, version, parts);
        handler.handle(path.apply(request));
        return request;
    }

    private FakeRequest request(int acks, int version, PartitionProduceData... parts) {
        ProduceRequestData data = new ProduceRequestData()
                .setAcks((short) acks)
                .setTimeoutMs(timeoutMs)
                .setTransactionalId(transactionalId);
        data.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setTopicId(version >= 13 ? new Uuid(9, 9) : Uuid.ZERO_UUID)
                        .setPartitionData(List.of(parts)));
        FakeRequest request = new FakeRequest(new ProduceRequest(data, (short) version));
        requested.add(request);
        return request;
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
