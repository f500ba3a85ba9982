// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.partition.TransactionVerifier.Producer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.Test;

class SharedVerificationsTest {
    private static final TopicPartition A = new TopicPartition("t", 0);
    private static final TopicPartition B = new TopicPartition("t", 1);

    private record Query(Set<TopicPartition> partitions, CompletableFuture<Map<TopicPartition, Errors>> response) {}

    private final VerificationGuard guard = new VerificationGuard();
    private final List<Query> queries = new ArrayList<>();
    private final SharedVerifications verifications = new SharedVerifications((producer, partitions, support) -> {
        Query query = new Query(Set.copyOf(partitions), new CompletableFuture<>());
        queries.add(query);
        return query.response;
    });

    private CompletableFuture<Map<TopicPartition, Errors>> verify(
            String connection, int epoch, Map<TopicPartition, VerificationGuard> guards) {
        return verifications.verify(
                connection, new Producer("tx", 9, (short) epoch), guards, TransactionSupportedOperation.ADD_PARTITION);
    }

    @Test
    void aRequestQueriesOnlyItsNewPartitionsAndWaitsForAll() {
        verify("c", 0, Map.of(A, guard));
        var second = verify("c", 0, Map.of(A, guard, B, new VerificationGuard()));
        assertThat(queries).extracting(Query::partitions).containsExactly(Set.of(A), Set.of(B));

        queries.get(1).response.complete(Map.of(B, Errors.NONE));
        assertThat(second).isNotDone();
        queries.get(0).response.complete(Map.of(A, Errors.NOT_COORDINATOR));
        assertThat(second).isCompletedWithValue(Map.of(A, Errors.NOT_COORDINATOR));
    }

    @Test
    void otherTransactionsAndConnectionsHaveTheirOwnVerification() {
        verify("c", 0, Map.of(A, guard));
        verify("c", 1, Map.of(A, guard));
        verify("c", 0, Map.of(A, new VerificationGuard()));
        verify("d", 0, Map.of(A, guard));
        assertThat(queries).hasSize(4);
    }

    @Test
    void aResultIsNotReused() {
        verify("c", 0, Map.of(A, guard));
        queries.get(0).response.complete(Map.of());
        assertThat(verify("c", 0, Map.of(A, guard))).isNotDone();
    }
}
