// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.producerid.InitProducerIdHandler;
import io.freshet.protocol.KafkaRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.TransactionVersion;

/** What a producer asks of the coordinator of its transactions: its identity, and the beginning and end of a transaction. */
public final class TransactionApis {
    private static final int FIRST_INIT_VERSION_WITH_FENCED = 4;
    private static final int FIRST_VERSION_WITH_FENCED = 2;

    private final TransactionCoordination transactions;
    private final ToIntFunction<String> partitionOfGroup;

    private TransactionApis(TransactionCoordination transactions, ToIntFunction<String> partitionOfGroup) {
        this.transactions = transactions;
        this.partitionOfGroup = partitionOfGroup;
    }

    /** @param partitionOfGroup the partition of {@code __consumer_offsets} that a group belongs to */
    public static void register(
            ApiRouter router,
            TransactionParts parts,
            MetadataCache cache,
            ToIntFunction<String> partitionOfGroup,
            Permissions permissions) {
        TransactionCoordination transactions = parts.coordination();
        TransactionApis apis = new TransactionApis(transactions, partitionOfGroup);
        router.register(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdHandler(parts.producerIds(), apis::initProducerId));
        router.register(ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsHandler(transactions, cache, permissions));
        router.register(ApiKeys.ADD_OFFSETS_TO_TXN, apis::addOffsets);
        router.register(ApiKeys.END_TXN, apis::end);
        router.register(ApiKeys.WRITE_TXN_MARKERS, new WriteMarkersHandler(parts.markers()));
        new TransactionQueries(transactions, permissions).register(router);
    }

    private CompletableFuture<InitProducerIdResponseData> initProducerId(
            KafkaRequest request, InitProducerIdRequest body, Optional<ProducerIdAndEpoch> expected) {
        InitProducerIdRequestData data = body.data();
        Errors rejection = rejection(body);
        if (rejection != Errors.NONE) {
            return CompletableFuture.completedFuture(failed(rejection));
        }
        int timeoutMs = body.enable2Pc() ? Integer.MAX_VALUE : data.transactionTimeoutMs();
        return transactions
                .initProducerId(data.transactionalId(), timeoutMs, expected)
                .handle((producer, failure) -> failure == null
                        ? new InitProducerIdResponseData()
                                .setProducerId(producer.producerId)
                                .setProducerEpoch(producer.epoch)
                        : failed(TransactionErrors.fencedBefore(
                                FIRST_INIT_VERSION_WITH_FENCED,
                                request.header().apiVersion(),
                                TransactionErrors.of("InitProducerId", data.transactionalId(), failure))));
    }

    private Errors rejection(InitProducerIdRequest body) {
        TransactionSettings settings = transactions.settings();
        int timeoutMs = body.data().transactionTimeoutMs();
        if (body.enable2Pc() && !settings.allowsTwoPhaseCommit()) {
            return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        if (body.keepPreparedTxn()) {
            return Errors.UNSUPPORTED_VERSION; // as on Kafka, which has no prepared transactions yet either
        }
        boolean isInRange = timeoutMs > 0 && timeoutMs <= settings.longestTimeoutMs();
        return body.enable2Pc() || isInRange ? Errors.NONE : Errors.INVALID_TRANSACTION_TIMEOUT;
    }

    private static InitProducerIdResponseData failed(Errors error) {
        return new InitProducerIdResponseData().setErrorCode(error.code());
    }

    private void addOffsets(KafkaRequest request) {
        AddOffsetsToTxnRequestData body = ((AddOffsetsToTxnRequest) request.body()).data();
        TopicPartition offsets =
                new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, partitionOfGroup.applyAsInt(body.groupId()));
        CompletableFuture<Errors> added = transactions
                .addPartitions(
                        body.transactionalId(),
                        new ProducerIdAndEpoch(body.producerId(), body.producerEpoch()),
                        Set.of(offsets),
                        TransactionVersion.TV_0)
                .handle((done, failure) -> failure == null
                        ? Errors.NONE
                        : TransactionErrors.of("AddOffsetsToTxn", body.transactionalId(), failure));
        AsyncResponses.whenDone(
                request,
                added,
                error -> new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData()
                        .setErrorCode(TransactionErrors.fencedBefore(
                                        FIRST_VERSION_WITH_FENCED,
                                        request.header().apiVersion(),
                                        error)
                                .code())));
    }

    private void end(KafkaRequest request) {
        EndTxnRequest body = (EndTxnRequest) request.body();
        String id = body.data().transactionalId();
        CompletableFuture<EndTxnResponseData> ended = transactions
                .end(
                        id,
                        new ProducerIdAndEpoch(
                                body.data().producerId(), body.data().producerEpoch()),
                        body.result(),
                        TransactionVersion.transactionVersionForEndTxn(body))
                .handle((next, failure) -> failure == null
                        ? new EndTxnResponseData()
                                .setProducerId(next.producerId)
                                .setProducerEpoch(next.epoch)
                        : new EndTxnResponseData()
                                .setErrorCode(TransactionErrors.fencedBefore(
                                                FIRST_VERSION_WITH_FENCED,
                                                request.header().apiVersion(),
                                                TransactionErrors.of("EndTxn", id, failure))
                                        .code()));
        AsyncResponses.whenDone(request, ended, EndTxnResponse::new);
    }
}
