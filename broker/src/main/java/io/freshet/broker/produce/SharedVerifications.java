// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.partition.TransactionVerifier.Producer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Lets the requests of a connection share a partition's verification while it is in flight. Thread-safe; does not block. */
final class SharedVerifications {
    private final TransactionVerifier verifier;
    private final Map<Key, CompletableFuture<Errors>> inFlight = new ConcurrentHashMap<>();

    /** The guard identifies the partition. The end of a transaction changes the guard or the producer's epoch. */
    private record Key(
            String connectionId, Producer producer, VerificationGuard guard, TransactionSupportedOperation support) {}

    SharedVerifications(TransactionVerifier verifier) {
        this.verifier = verifier;
    }

    /** Completes with the errors of the partitions that must not be appended to. Never fails. */
    CompletableFuture<Map<TopicPartition, Errors>> verify(
            String connectionId,
            Producer producer,
            Map<TopicPartition, VerificationGuard> guards,
            TransactionSupportedOperation support) {
        Map<TopicPartition, CompletableFuture<Errors>> results = new HashMap<>();
        Map<TopicPartition, Key> missing = new HashMap<>();
        guards.forEach((partition, guard) -> {
            Key key = new Key(connectionId, producer, guard, support);
            CompletableFuture<Errors> shared = inFlight.get(key);
            if (shared == null) {
                missing.put(partition, key);
            } else {
                results.put(partition, shared);
            }
        });
        if (!missing.isEmpty()) {
            CompletableFuture<Map<TopicPartition, Errors>> response =
                    verifier.verify(producer, missing.keySet(), support);
            missing.forEach((partition, key) -> results.put(partition, share(key, partition, response)));
        }
        return CompletableFuture.allOf(results.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> {
                    Map<TopicPartition, Errors> errors = new HashMap<>();
                    results.forEach((partition, result) ->
                            errors.put(partition, result.getNow(Errors.COORDINATOR_NOT_AVAILABLE)));
                    errors.values().removeIf(error -> error == Errors.NONE);
                    return errors;
                });
    }

    private CompletableFuture<Errors> share(
            Key key, TopicPartition partition, CompletableFuture<Map<TopicPartition, Errors>> response) {
        CompletableFuture<Errors> result = new CompletableFuture<>();
        inFlight.put(key, result);
        response.whenComplete((errors, failure) -> {
            inFlight.remove(key, result);
            result.complete(
                    failure == null ? errors.getOrDefault(partition, Errors.NONE) : Errors.COORDINATOR_NOT_AVAILABLE);
        });
        return result;
    }
}
