// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * Adds partitions to transactions, or verifies that they belong to them. Clients send one transaction per request; brokers (version 4 and
 * later) send several. Brokers also use this API for {@link StatusQueries}.
 */
final class AddPartitionsHandler implements RequestHandler {
    private static final short FIRST_VERSION_OF_BROKERS = 4;
    private static final int FIRST_VERSION_WITH_FENCED = 2;

    private final TransactionCoordination transactions;
    private final MetadataCache cache;
    private final Permissions permissions;

    AddPartitionsHandler(TransactionCoordination transactions, MetadataCache cache, Permissions permissions) {
        this.transactions = transactions;
        this.cache = cache;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        short version = request.header().apiVersion();
        AddPartitionsToTxnRequest sent = (AddPartitionsToTxnRequest) request.body();
        Optional<CompletableFuture<AbstractResponse>> report =
                version < FIRST_VERSION_OF_BROKERS ? Optional.empty() : StatusQueries.respond(transactions, sent);
        if (report.isPresent()) {
            AsyncResponses.whenDone(request, report.get(), response -> response);
            return;
        }
        AddPartitionsToTxnRequest body = version < FIRST_VERSION_OF_BROKERS ? sent.normalizeRequest() : sent;
        Map<String, List<TopicPartition>> partitions = body.partitionsByTransaction();
        Predicate<String> isWritable = isWritable(request);
        List<CompletableFuture<AddPartitionsToTxnResult>> results = new ArrayList<>();
        for (AddPartitionsToTxnTransaction transaction : body.data().transactions()) {
            String id = transaction.transactionalId();
            if (id == null || id.isEmpty()) {
                throw new InvalidRequestException("A transaction requires a transactional.id");
            }
            Set<TopicPartition> added = new HashSet<>(partitions.get(id));
            Map<TopicPartition, Errors> rejected = rejected(added, isWritable);
            results.add((rejected.isEmpty()
                            ? add(transaction, added, version, body)
                            : CompletableFuture.completedFuture(rejected))
                    .thenApply(errors -> AddPartitionsToTxnResponse.resultForTransaction(id, errors)));
        }
        AsyncResponses.whenDone(
                request,
                CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0])),
                done -> new AddPartitionsToTxnResponse(
                        response(results.stream().map(CompletableFuture::join).toList(), version)));
    }

    /** Brokers have asked about the topics of their clients already. Clients add none of the internal ones by themselves. */
    private Predicate<String> isWritable(KafkaRequest request) {
        if (request.header().apiVersion() >= FIRST_VERSION_OF_BROKERS) {
            return topic -> true;
        }
        Predicate<String> isAllowed = permissions.topics(request, AclOperation.WRITE);
        return topic -> !Topic.isInternal(topic) && isAllowed.test(topic);
    }

    private static AddPartitionsToTxnResponseData response(List<AddPartitionsToTxnResult> results, short version) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        if (version < FIRST_VERSION_OF_BROKERS) {
            results.forEach(result -> response.setResultsByTopicV3AndBelow(result.topicResults()));
            return response;
        }
        AddPartitionsToTxnResultCollection all = new AddPartitionsToTxnResultCollection();
        all.addAll(results);
        return response.setResultsByTransaction(all);
    }

    private CompletableFuture<Map<TopicPartition, Errors>> add(
            AddPartitionsToTxnTransaction transaction,
            Set<TopicPartition> partitions,
            short version,
            AddPartitionsToTxnRequest body) {
        String id = transaction.transactionalId();
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(transaction.producerId(), transaction.producerEpoch());
        CompletableFuture<Map<TopicPartition, Errors>> done = transaction.verifyOnly()
                ? transactions.verify(id, producer, partitions)
                : transactions
                        .addPartitions(
                                id,
                                producer,
                                partitions,
                                TransactionVersion.transactionVersionForAddPartitionsToTxn(body))
                        .thenApply(added -> all(partitions, Errors.NONE));
        return done.exceptionally(failure -> all(
                partitions,
                TransactionErrors.fencedBefore(
                        FIRST_VERSION_WITH_FENCED, version, TransactionErrors.of("AddPartitionsToTxn", id, failure))));
    }

    private static Map<TopicPartition, Errors> all(Set<TopicPartition> partitions, Errors error) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, error));
        return errors;
    }

    /** One unknown or unauthorized partition prevents all from being added. Returns an empty map if none is rejected. */
    private Map<TopicPartition, Errors> rejected(Set<TopicPartition> partitions, Predicate<String> isWritable) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        boolean isAnyRejected = false;
        for (TopicPartition partition : partitions) {
            Errors error = !isWritable.test(partition.topic())
                    ? Errors.TOPIC_AUTHORIZATION_FAILED
                    : cache.contains(partition) ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            isAnyRejected |= error != Errors.NONE;
            errors.put(partition, error == Errors.NONE ? Errors.OPERATION_NOT_ATTEMPTED : error);
        }
        return isAnyRejected ? errors : Map.of();
    }
}
