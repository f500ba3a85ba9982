// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import com.yammer.metrics.core.MetricsRegistry;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.coordinator.LeaseGate;
import io.freshet.broker.membership.LeasedPartitions;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.KafkaTime;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.producerid.ProducerIds;
import io.freshet.broker.transaction.CoordinatorCalls;
import io.freshet.broker.transaction.MarkerDelivery;
import io.freshet.broker.transaction.MarkerWriter;
import io.freshet.broker.transaction.StatusQueries;
import io.freshet.broker.transaction.TransactionCoordination;
import io.freshet.broker.transaction.TransactionReconciler;
import io.freshet.broker.transaction.WriteMarkersHandler;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.metadata.QuorumNode;
import io.freshet.tests.sim.quorum.LeaseLedger;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** The real coordinator of transactions of one registration, wired as in the shipped broker, and what clients ask of it. */
final class BrokerTransactions implements AutoCloseable {
    static final int COORDINATORS = 2;

    private static final String LISTENER = "PLAINTEXT";
    private static final AbstractConfig CONFIG = new AbstractConfig(
            Utils.mergeConfigs(List.of(
                    ServerConfigs.CONFIG_DEF,
                    TransactionLogConfig.CONFIG_DEF,
                    TransactionStateManagerConfig.CONFIG_DEF)),
            Map.of(
                    TransactionLogConfig.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG,
                    COORDINATORS,
                    TransactionStateManagerConfig.TRANSACTIONS_ABORT_TIMED_OUT_TRANSACTION_CLEANUP_INTERVAL_MS_CONFIG,
                    1_000,
                    ServerConfigs.REQUEST_TIMEOUT_MS_CONFIG,
                    5_000),
            false);

    private final PartitionLogs leased;
    private final TransactionCoordination coordination;
    private final TransactionVerifier verifier;
    /** Serves other brokers, so it forwards nothing. */
    private final TransactionVerifier localVerifier;

    private final WriteMarkersHandler markers;
    private final TransactionReconciler reconciler;
    private final WholeCluster cluster;
    private final Member member;
    /** What the coordinator sees. */
    private final PartitionLogs coordinated;

    private final RequestWaits waits;

    BrokerTransactions(WholeCluster cluster, Member member, Partitions partitions, LogConfig topicConfig) {
        this.cluster = cluster;
        this.member = member;
        this.leased = new LeasedPartitions(partitions, member.membership().lease());
        this.coordinated = cluster.storage().sabotage.leasesCoordinators() ? leased : partitions;
        this.waits = new RequestWaits(member.run().process());
        member.membership().lease().addListener(waits::wake);
        QuorumNode quorum = member.run().quorum();
        CoordinatorParts parts = new CoordinatorParts(
                member.id(),
                CONFIG,
                quorum,
                coordinated,
                topic -> topicConfig,
                member.run().process(),
                waits,
                new KafkaTime(member.run().process()),
                new Metrics(),
                new MetricsRegistry());
        ProducerIds producerIds =
                new ProducerIds(() -> member.controller().allocateProducerIds(member.id(), member.brokerEpoch()));
        SimPeers peers = new SimPeers(cluster, member);
        this.coordination = new TransactionCoordination(
                parts, producerIds, new SimCoordinatorThreads(member.run().process()));
        this.verifier = new CoordinatorCalls(member.id(), LISTENER, quorum, coordination, peers);
        this.localVerifier = new CoordinatorCalls(
                member.id(),
                LISTENER,
                quorum,
                coordination,
                (to, request) -> CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception()));
        MarkerWriter writer = new MarkerWriter(coordinated, noGroups(), parts.time());
        this.markers = new WriteMarkersHandler(writer);
        coordination.start(new MarkerDelivery(
                member.id(), LISTENER, quorum, writer, peers, member.run().process()));
        this.reconciler = new TransactionReconciler(
                partitions::open,
                new StatusQueries(member.id(), LISTENER, quorum, coordination, peers),
                writer,
                member.run().process(),
                new SimpleMeterRegistry());
        if (cluster.storage().sabotage.reconcilesTransactions()) {
            reconciler.start(QuorumWorld.SESSION_MS);
        }
    }

    private static GroupCoordinator noGroups() {
        return (GroupCoordinator) Proxy.newProxyInstance(
                BrokerTransactions.class.getClassLoader(),
                new Class<?>[] {GroupCoordinator.class},
                (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException("No groups are simulated");
                });
    }

    /** A request to the coordinator, whose response passes the lease check as it does in the broker. */
    <T> CompletableFuture<T> coordinate(Function<TransactionCoordination, CompletableFuture<T>> request) {
        return request.apply(coordination).thenCompose(result -> {
            long readAtNanos = cluster.storage().time.nowNanos();
            return LeaseGate.awaitLease(coordinated, waits, Topic.TRANSACTION_STATE_TOPIC_NAME)
                    .thenApply(isLeased -> {
                        if (!isLeased) {
                            throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
                        }
                        audit(readAtNanos);
                        return result;
                    });
        });
    }

    /** Without the lease, only a coordinator on the S3 WAL may respond, and only if it had not been replaced. */
    private void audit(long readAtNanos) {
        LeaseLedger leases = cluster.quorum().ledger.leases();
        leases.acknowledges(
                member.id(), member.brokerEpoch(), "its transaction coordinator", coordinatesOnS3Wal(member));
        if (!member.membership().lease().isHeld()) {
            shards(member).forEach(shard -> leases.readsWithoutLease(shard.id(), shard.leaderEpoch(), readAtNanos, 0));
        }
    }

    static boolean coordinatesOnS3Wal(Member member) {
        return shards(member).allMatch(RealPartition::isOnS3Wal);
    }

    private static Stream<Partition> shards(Member member) {
        return ((RealStorage) member.storage())
                .partitions().stream()
                        .filter(partition -> partition.id().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME));
    }

    TransactionVerifier verifier() {
        return verifier;
    }

    /** The partition, as long as it may be served. */
    Partition require(TopicPartition partition) {
        return (Partition) leased.log(partition)
                .orElseThrow(() -> new NotLeaderOrFollowerException(partition + " is not served here"));
    }

    /** As the handler of produce requests does it. With transaction version 2, the broker adds the partition. */
    CompletableFuture<Long> produce(
            String transactionalId, TopicPartition partition, MemoryRecords records, TransactionVersion version) {
        MutableRecordBatch batch = records.batches().iterator().next();
        VerificationGuard guard = require(partition)
                .beginVerification(
                        batch.producerId(), batch.producerEpoch(), batch.baseSequence(), version.supportsEpochBump());
        if (guard.equals(VerificationGuard.SENTINEL)) {
            return append(partition, records, AppendParams.CLIENT);
        }
        return verifier.verify(
                        new TransactionVerifier.Producer(transactionalId, batch.producerId(), batch.producerEpoch()),
                        List.of(partition),
                        version.supportsEpochBump()
                                ? TransactionSupportedOperation.ADD_PARTITION
                                : TransactionSupportedOperation.GENERIC_ERROR_SUPPORTED)
                .thenCompose(errors -> {
                    Errors error = errors.getOrDefault(partition, Errors.NONE);
                    return error == Errors.NONE
                            ? append(
                                    partition,
                                    records,
                                    new AppendParams(AppendOrigin.CLIENT, guard, TransactionVersion.TV_UNKNOWN))
                            : CompletableFuture.failedFuture(error.exception());
                });
    }

    private CompletableFuture<Long> append(TopicPartition partition, MemoryRecords records, AppendParams params) {
        SharedBytes memory = SharedBytes.unpooled(records.buffer());
        return require(partition).append(records, memory, params).durable().thenApply(end -> {
            require(partition);
            return end;
        });
    }

    /** What another broker asks. */
    CompletableFuture<AbstractResponse> handle(AbstractRequest request) {
        if (request instanceof WriteTxnMarkersRequest ends) {
            if (!cluster.storage().sabotage.ordersMarkers()) {
                ends.data().unknownTaggedFields().clear();
            }
            return markers.write(ends).thenApply(response -> response);
        }
        AddPartitionsToTxnRequest added = (AddPartitionsToTxnRequest) request;
        return StatusQueries.respond(coordination, added).orElseGet(() -> addPartitions(added));
    }

    private CompletableFuture<AbstractResponse> addPartitions(AddPartitionsToTxnRequest added) {
        AddPartitionsToTxnTransaction transaction =
                added.data().transactions().iterator().next();
        String id = transaction.transactionalId();
        Set<TopicPartition> partitions =
                new HashSet<>(added.partitionsByTransaction().get(id));
        var producer = new TransactionVerifier.Producer(id, transaction.producerId(), transaction.producerEpoch());
        TransactionSupportedOperation support = transaction.verifyOnly()
                ? TransactionSupportedOperation.GENERIC_ERROR_SUPPORTED
                : TransactionSupportedOperation.ADD_PARTITION;
        return localVerifier.verify(producer, partitions, support).thenApply(errors -> {
            var results = new AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection();
            results.add(AddPartitionsToTxnResponse.resultForTransaction(id, errors));
            return new AddPartitionsToTxnResponse(
                    new AddPartitionsToTxnResponseData().setResultsByTransaction(results));
        });
    }

    @Override
    public void close() {
        reconciler.close();
        coordination.close();
    }
}
