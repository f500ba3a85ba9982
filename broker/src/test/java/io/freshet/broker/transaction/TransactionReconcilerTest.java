// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.KafkaTime;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionContext;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A real coordinator on one broker and a real partition on another. Their messages are serialized, and handled by the test's thread. */
class TransactionReconcilerTest {
    private static final int LEADER = 9;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final TransactionVersion LEGACY = TransactionVersion.TV_0;

    private final ControlFixture coordinator = new ControlFixture();
    private final TransactionCoordination transactions = coordinator.transactions;
    private final PartitionFixture fixture = new PartitionFixture();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Queue<FakeRequest> markersInFlight = new ConcurrentLinkedQueue<>();
    private final List<FakeRequest> markersHandled = new ArrayList<>();
    private final PartitionLogs logs = new PartitionLogs() {
        @Override
        public Optional<Partition> log(TopicPartition name) {
            return Optional.of(partition);
        }

        @Override
        public void addLeadershipListener(LeadershipListener listener) {}
    };
    private final MarkerWriter writer =
            new MarkerWriter(logs, coordinator.groups.coordinator(), new KafkaTime(fixture.clock));
    private final WriteMarkersHandler markers = new WriteMarkersHandler(writer);
    private Function<AbstractRequest, AbstractResponse> queries = coordinator::call;
    private final TransactionReconciler reconciler = newReconciler();
    private TopicIdPartition id;
    private ScriptedStream stream = new ScriptedStream(0);
    private Partition partition;
    private ProducerIdAndEpoch producer;
    private int sequence;

    @BeforeEach
    void start() {
        RegisterBrokerRecord leader =
                new RegisterBrokerRecord().setBrokerId(LEADER).setBrokerEpoch(1).setFenced(false);
        leader.endPoints()
                .add(new BrokerEndpoint().setName("PLAINTEXT").setHost("leader").setPort(9092));
        id = new TopicIdPartition(coordinator.cluster.createTopic("t", 1), PARTITION);
        coordinator.cluster.replay(List.of(
                leader,
                new FeatureLevelRecord()
                        .setName(TransactionVersion.FEATURE_NAME)
                        .setFeatureLevel(TransactionVersion.TV_2.featureLevel())));
        coordinator.cluster.createTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, 2);
        coordinator.peers = (to, request) -> {
            FakeRequest sent = new FakeRequest(request.build());
            markersInFlight.add(sent);
            return sent.response();
        };
        open(stream);
        reconciler.start(2_500);
        producer = await().ignoreExceptions()
                .until(
                        () -> transactions
                                .initProducerId("tx", 600_000, Optional.empty())
                                .get(),
                        given -> true);
        await().until(() -> transactions.statusOf(List.of()).get().searched().size() == 2);
    }

    @AfterEach
    void close() {
        reconciler.close();
        coordinator.close();
    }

    private TransactionReconciler newReconciler() {
        return new TransactionReconciler(
                () -> List.of(this.partition),
                new StatusQueries(
                        LEADER,
                        "PLAINTEXT",
                        coordinator.cluster,
                        transactions,
                        (to, query) -> CompletableFuture.completedFuture(queries.apply(query.build()))),
                writer,
                scheduler,
                meters);
    }

    private void open(ScriptedStream next) {
        PartitionContext plain = fixture.context;
        stream = next;
        partition = Partition.open(
                id,
                next,
                new PartitionContext(
                        plain.clock(),
                        plain.configs(),
                        plain.producers(),
                        plain.rejections(),
                        plain.policies(),
                        plain.traffic(),
                        true));
        coordinator.cluster.replay(List.of(new PartitionRecord()
                .setTopicId(id.topicId())
                .setPartitionId(0)
                .setReplicas(List.of(LEADER))
                .setIsr(List.of(LEADER))
                .setDirectories(List.of(DirectoryId.UNASSIGNED))
                .setLeader(LEADER)
                .setLeaderEpoch(next.leaderEpoch())));
        reconciler.onOpened(partition);
    }

    /** What the next leader will find if everything after this moment is discarded. */
    private ScriptedStream uploaded() {
        return stream.reopened(stream.leaderEpoch() + 1, null);
    }

    private void run(long ms) {
        scheduler.advance(ms);
        stream.durable(stream.waiting());
    }

    private void add(TransactionVersion version) {
        transactions.addPartitions("tx", producer, Set.of(PARTITION), version).join();
    }

    private void produce(TransactionVersion version) {
        VerificationGuard guard =
                partition.beginVerification(producer.producerId, producer.epoch, sequence, version.supportsEpochBump());
        append(guard);
    }

    private void append(VerificationGuard guard) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId,
                producer.epoch,
                sequence,
                new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
        partition.append(
                records,
                SharedBytes.unpooled(records.buffer()),
                new AppendParams(AppendOrigin.CLIENT, guard, TransactionVersion.TV_UNKNOWN));
        stream.durable(1);
        sequence++;
    }

    private void begin(TransactionVersion version) {
        add(version);
        produce(version);
    }

    private void end(TransactionResult result, TransactionVersion version) {
        ProducerIdAndEpoch next =
                transactions.end("tx", producer, result, version).join();
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).until(() -> {
            for (FakeRequest marker = markersInFlight.poll(); marker != null; marker = markersInFlight.poll()) {
                markersHandled.add(marker);
                markers.handle(marker);
            }
            run(50);
            coordinator.scheduler.advance(50);
            return !TransactionShard.isEnding(transactions.find("tx").get().orElseThrow());
        });
        if (version.supportsEpochBump()) {
            producer = next;
            sequence = 0;
        }
    }

    /** The first offsets of the aborted transactions. */
    private List<Long> aborted() {
        return partition.checkpoint().abortedTransactions().stream()
                .map(AbortedTransaction::firstOffset)
                .toList();
    }

    private double reconciled(String outcome) {
        return meters.counter("freshet.transactions.reconciled", "outcome", outcome)
                .count();
    }

    private void assertStable() {
        assertThat(partition.lastStableOffset()).isEqualTo(partition.logEndOffset());
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_2"})
    void theNextCommitDoesNotIncludeATransactionWhoseAbortMarkerWasLost(TransactionVersion version) {
        begin(version);
        ScriptedStream survivor = uploaded();
        end(TransactionResult.ABORT, version);
        add(version);

        open(survivor);
        assertThatThrownBy(() -> produce(version)).isInstanceOf(NotEnoughReplicasException.class);
        run(0);
        assertStable();
        produce(version);
        end(TransactionResult.COMMIT, version);

        assertThat(aborted()).containsExactly(0L);
        assertThat(reconciled("abort")).isEqualTo(1);
        assertStable();
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_2"})
    void aLostCommitMarkerIsWrittenAgain(TransactionVersion version) {
        begin(version);
        ScriptedStream survivor = uploaded();
        end(TransactionResult.COMMIT, version);

        open(survivor);
        run(0);

        assertStable();
        assertThat(aborted()).isEmpty();
        assertThat(reconciled("commit")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "TV_2, COMMIT, COMMIT, commit",
        "TV_2, ABORT, COMMIT, abort",
        "TV_0, ABORT, COMMIT, abort",
        "TV_0, COMMIT, COMMIT, abort"
    })
    void anOlderTransactionIsCommittedOnlyWithProof(
            TransactionVersion version, TransactionResult first, TransactionResult second, String outcome) {
        begin(version);
        ScriptedStream survivor = uploaded();
        end(first, version);
        begin(version);
        end(second, version);

        open(survivor);
        run(0);

        assertStable();
        assertThat(reconciled(outcome)).isEqualTo(1);
        assertThat(aborted()).hasSize(outcome.equals("abort") ? 1 : 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_2"})
    void aCommitOfALaterTransactionWaitsForTheReconciliation(TransactionVersion version) {
        begin(version);
        ScriptedStream survivor = uploaded();
        end(TransactionResult.ABORT, version);
        open(survivor);

        short epoch = (short) (producer.epoch + (version.supportsEpochBump() ? 1 : 0));
        var errors = writer.write(new TxnMarkerEntry(
                producer.producerId, epoch, 0, TransactionResult.COMMIT, List.of(PARTITION), version.featureLevel()));

        assertThat(errors).isCompletedWithValue(Map.of(PARTITION, Errors.NOT_LEADER_OR_FOLLOWER));
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_2"})
    void aTransactionInProgressSurvivesALeaderChangeAndSweeps(TransactionVersion version) {
        begin(version);
        end(TransactionResult.ABORT, version);
        begin(version);

        open(uploaded());
        run(3 * TransactionReconciler.SWEEP_INTERVAL_MS);
        assertThat(partition.lastStableOffset()).isEqualTo(2);
        produce(version);
        end(TransactionResult.COMMIT, version);

        assertThat(aborted()).containsExactly(0L);
        assertThat(reconciled("abort") + reconciled("commit")).isZero();
    }

    @Test
    void theReplacementMarkerDoesNotInvalidateTheVerificationOfTheNextTransaction() {
        begin(TransactionVersion.TV_2);
        ScriptedStream survivor = uploaded();
        end(TransactionResult.ABORT, TransactionVersion.TV_2);
        open(survivor);

        VerificationGuard guard = partition.beginVerification(producer.producerId, producer.epoch, 0, true);
        run(0);
        append(guard);

        assertThat(partition.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void anUnknownProducerIsAbortedOnlyAfterAllCoordinatorsWereSearched() {
        producer = new ProducerIdAndEpoch(4711, (short) 0);
        produce(LEGACY);
        TopicPartition state = new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
        var moving = coordinator.partitions.log(state).orElseThrow();

        Runnable renew = coordinator.partitions.expireLease();
        run(3 * TransactionReconciler.SWEEP_INTERVAL_MS);
        coordinator.partitions.closePartition(state, false);
        renew.run();
        run(3 * TransactionReconciler.SWEEP_INTERVAL_MS);
        assertThat(partition.logEndOffset()).isEqualTo(1);

        coordinator.partitions.open(moving.id(), 1, moving);
        await().until(() -> {
            run(TransactionReconciler.SWEEP_INTERVAL_MS);
            return reconciled("abort") == 1;
        });
        assertThat(aborted()).containsExactly(0L);
    }

    @Test
    void aSweepAsksOnlyAboutTransactionsThatAreOlderThanASession() {
        reconciler.close();
        List<AbstractRequest> requested = new ArrayList<>();
        queries = query -> {
            requested.add(query);
            return coordinator.call(query);
        };
        try (TransactionReconciler withLongTimeout = newReconciler()) {
            withLongTimeout.start(30_000);
            begin(LEGACY);

            run(30_000);
            assertThat(requested).isEmpty();
            run(30_000);
            assertThat(requested).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT_ERROR", "ADD_PARTITION"})
    void aCoordinatorThatMayNotBeServedVerifiesNothingForItsOwnBroker(TransactionSupportedOperation support) {
        add(support.supportsEpochBump ? TransactionVersion.TV_2 : LEGACY);
        var calls = new CoordinatorCalls(
                ControlFixture.NODE_ID, "PLAINTEXT", coordinator.cluster, transactions, coordinator.peers);
        var writing = new TransactionVerifier.Producer("tx", producer.producerId, producer.epoch);

        Runnable renew = coordinator.partitions.expireLease();
        assertThat(calls.verify(writing, Set.of(PARTITION), support).join())
                .containsEntry(PARTITION, Errors.COORDINATOR_NOT_AVAILABLE);
        renew.run();
        assertThat(calls.verify(writing, Set.of(PARTITION), support).join()).containsEntry(PARTITION, Errors.NONE);
    }

    @Test
    void aCoordinatorOfAnOlderVersionNeitherBlocksNorAbortsATransaction() {
        queries = ignored -> new AddPartitionsToTxnResponse(new AddPartitionsToTxnResponseData());
        begin(LEGACY);

        open(uploaded());
        run(3 * TransactionReconciler.SWEEP_INTERVAL_MS);
        produce(LEGACY);
        end(TransactionResult.COMMIT, LEGACY);

        assertStable();
        assertThat(aborted()).isEmpty();
    }

    @Test
    void aMarkerThatArrivesAfterItsRetryDoesNotEndTheNextTransaction() {
        begin(LEGACY);
        end(TransactionResult.COMMIT, LEGACY);
        begin(LEGACY);
        WriteTxnMarkersRequest late =
                (WriteTxnMarkersRequest) markersHandled.get(0).body();

        markers.write(late);
        run(0);
        assertThat(partition.lastStableOffset()).isEqualTo(2);

        open(uploaded());
        run(0);
        new WriteMarkersHandler(writer).write(late);
        run(0);
        assertThat(partition.lastStableOffset())
                .as("after a restart of the leader")
                .isEqualTo(2);
    }

    @Test
    void aTransactionOfVersion2CommitsAfterTheFeatureWasDisabled() {
        begin(TransactionVersion.TV_2);
        coordinator.cluster.replay(List.of(new FeatureLevelRecord()
                .setName(TransactionVersion.FEATURE_NAME)
                .setFeatureLevel(LEGACY.featureLevel())));

        end(TransactionResult.COMMIT, TransactionVersion.TV_2);

        assertStable();
        assertThat(aborted()).isEmpty();
        assertThat(transactions.initProducerId("tx", 600_000, Optional.empty()).join().epoch)
                .isGreaterThan(producer.epoch);
    }

    @Test
    void aMalformedQueryIsRejected() {
        var query = AddPartitionsToTxnRequest.Builder.forBroker(new AddPartitionsToTxnTransactionCollection());
        query.data.unknownTaggedFields().add(new RawTaggedField(10_000, new byte[] {127, 0, 0, 0, 0}));

        AddPartitionsToTxnResponse response = coordinator.call(query.build());

        assertThat(response.data().errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
    }
}
