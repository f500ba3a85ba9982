// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MarkerDeliveryTest {
    private static final int OTHER = 9;
    private static final TopicPartition HERE = new TopicPartition("t", 0);
    private static final TopicPartition THERE = new TopicPartition("t", 1);

    private final ControlFixture broker = new ControlFixture();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<TxnMarkerEntry> sent = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<AbstractResponse>> responses = new CopyOnWriteArrayList<>();
    private final BrokerRequests peers = (to, request) -> {
        assertThat(to.id()).isEqualTo(OTHER);
        CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
        responses.add(response);
        sent.addAll(((WriteTxnMarkersRequest) request.build()).markers());
        return response;
    };
    private final MarkerDelivery delivery = new MarkerDelivery(
            ControlFixture.NODE_ID,
            "PLAINTEXT",
            broker.cluster,
            new MarkerWriter(broker.partitions, broker.groups.coordinator(), Time.SYSTEM),
            peers,
            scheduler);
    private boolean hasMandate = true;

    @BeforeEach
    void onePartitionIsLedByAnotherBroker() {
        RegisterBrokerRecord other =
                new RegisterBrokerRecord().setBrokerId(OTHER).setBrokerEpoch(1).setFenced(false);
        other.endPoints()
                .add(new BrokerEndpoint()
                        .setName("PLAINTEXT")
                        .setHost("other")
                        .setPort(9092)
                        .setSecurityProtocol((short) 0));
        broker.cluster.createTopic("t", 2);
        broker.cluster.replay(List.of(
                other,
                new PartitionChangeRecord()
                        .setTopicId(
                                broker.cluster.image().topics().getTopic("t").id())
                        .setPartitionId(1)
                        .setReplicas(List.of(OTHER))
                        .setIsr(List.of(OTHER))
                        .setLeader(OTHER)));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void anEndIsSentAgainUntilEachPartitionHasTakenIt() throws Exception {
        CompletableFuture<Boolean> done = deliver(HERE, THERE, new TopicPartition("deleted", 0));
        assertThat(sent).hasSize(1);
        assertThat(sent.get(0).partitions()).containsExactly(THERE);
        responses.get(0).completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "connection lost"));
        repeatUntil(2);
        responses.get(1).complete(response(Errors.NOT_LEADER_OR_FOLLOWER));
        repeatUntil(3);
        assertThat(sent.get(2)).isEqualTo(sent.get(0));
        responses.get(2).complete(response(Errors.NONE));

        assertThat(done.get()).isTrue();
        assertThat(broker.partitions.log(HERE).orElseThrow().logEndOffset())
                .as("markers here, one for all rounds")
                .isEqualTo(1);
    }

    @Test
    void aPartitionThatIsAheadKnewTheEnd() throws Exception {
        CompletableFuture<Boolean> done = deliver(THERE);
        responses.get(0).complete(response(Errors.INVALID_PRODUCER_EPOCH));
        assertThat(done.get()).isTrue();
    }

    @Test
    void whoNoLongerCoordinatesStops() throws Exception {
        CompletableFuture<Boolean> done = deliver(THERE);
        hasMandate = false;
        responses.get(0).complete(response(Errors.NOT_LEADER_OR_FOLLOWER));
        scheduler.advance(60_000);
        assertThat(done.get()).isFalse();
        assertThat(sent).hasSize(1);
    }

    private CompletableFuture<Boolean> deliver(TopicPartition... partitions) {
        TxnTransitMetadata ended = new TxnTransitMetadata(
                7,
                -1,
                -1,
                (short) 1,
                (short) 0,
                60_000,
                TransactionState.PREPARE_COMMIT,
                new HashSet<>(Set.of(partitions)),
                1,
                1,
                TransactionVersion.TV_2);
        return delivery.deliver("tx", ended, 3, () -> hasMandate);
    }

    /** The marker of the local partition becomes durable on another thread, which plans the next round. */
    private void repeatUntil(int requests) {
        Awaitility.await().until(() -> {
            scheduler.advance(1_000);
            return sent.size() == requests;
        });
    }

    private static WriteTxnMarkersResponse response(Errors error) {
        Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
        errors.put(7L, Map.of(THERE, error));
        return new WriteTxnMarkersResponse(errors);
    }

    @Test
    void noMarkerIsSentWhileTheLeaseHasExpired() throws Exception {
        Runnable renew = broker.partitions.expireLease();
        CompletableFuture<Boolean> done = deliver(THERE);
        scheduler.advance(60_000);
        assertThat(sent).isEmpty();

        renew.run();
        repeatUntil(1);
        responses.get(0).complete(response(Errors.NONE));

        assertThat(done.get()).isTrue();
    }

    @Test
    void aCoordinatorThatReopensUnderTheSameLeaderEpochWaitsForTheMarkerInFlight() throws Exception {
        broker.peers = peers;
        broker.cluster.createTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
        TransactionCoordination coordination = broker.transactions;
        ProducerIdAndEpoch producer = Awaitility.await()
                .ignoreExceptions()
                .until(
                        () -> coordination
                                .initProducerId("tx", 600_000, Optional.empty())
                                .get(),
                        given -> true);
        coordination
                .addPartitions("tx", producer, Set.of(THERE), TransactionVersion.TV_0)
                .get();
        coordination
                .end("tx", producer, TransactionResult.COMMIT, TransactionVersion.TV_0)
                .get();
        Awaitility.await().until(() -> sent.size() == 1);

        TopicPartition state = new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
        var failed = broker.partitions.log(state).orElseThrow();
        broker.partitions.closePartition(state, false);
        broker.partitions.open(failed.id(), failed.leaderEpoch(), failed);
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> coordination.find("tx").get().isPresent());
        coordination.find("tx").get(); // after any read that the load has queued
        assertThat(sent).as("markers while the first is in flight").hasSize(1);

        responses.get(0).completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "connection lost"));
        Awaitility.await().until(() -> {
            broker.scheduler.advance(100);
            return sent.size() == 2;
        });
        Map<Long, Map<TopicPartition, Errors>> accepted = Map.of(producer.producerId, Map.of(THERE, Errors.NONE));
        responses.get(1).complete(new WriteTxnMarkersResponse(accepted));
        Awaitility.await()
                .until(() ->
                        coordination.find("tx").get().orElseThrow().txnState() == TransactionState.COMPLETE_COMMIT);
        broker.scheduler.advance(60_000);

        assertThat(sent).as("markers after the completion").hasSize(2);
    }
}
