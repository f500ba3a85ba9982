// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Scheduler;
import io.freshet.link.feed.Coordinators.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.Test;

class RemoteCoordinatorsTest {
    private static final String ID = "feed";
    private static final Node NODE = new Node(1, "127.0.0.1", 0);

    private final Deque<AbstractResponse> responses = new ArrayDeque<>();
    private final List<ApiKeys> sent = new ArrayList<>();

    @Test
    void aTransactionThatBeginsDuringRecoveryIsAdoptedInsteadOfAborted() {
        responses.addAll(
                List.of(state("CompleteCommit"), initialized(Errors.CONCURRENT_TRANSACTIONS), state("Ongoing")));
        assertThat(recover()).isCompletedExceptionally();
        assertThat(sent).containsOnlyOnce(ApiKeys.INIT_PRODUCER_ID);
        assertThat(recover()).isCompletedWithValueMatching(Session::isOpen);
    }

    @Test
    void recoveryWaitsForTheMarkerOfAnEndingTransaction() {
        responses.addAll(List.of(state("PrepareCommit"), state("CompleteCommit"), initialized(Errors.NONE)));
        assertThat(recover()).isCompletedWithValueMatching(session -> !session.isOpen());
    }

    private CompletableFuture<Session> recover() {
        Scheduler immediate = (delayMs, task) -> {
            task.run();
            return () -> {};
        };
        RemoteCoordinators.Channel channel = (node, connection, request) -> {
            sent.add(request.apiKey());
            return CompletableFuture.completedFuture(
                    new ClientResponse(null, null, "1", 0, 0, false, null, null, responses.remove()));
        };
        return new RemoteCoordinators(channel, NODE, new HashMap<>(Map.of(ID, NODE)), immediate, () -> {}).recover(ID);
    }

    private static AbstractResponse state(String name) {
        return new DescribeTransactionsResponse(new DescribeTransactionsResponseData()
                .setTransactionStates(
                        List.of(new DescribeTransactionsResponseData.TransactionState().setTransactionState(name))));
    }

    private static AbstractResponse initialized(Errors error) {
        return new InitProducerIdResponse(new InitProducerIdResponseData().setErrorCode(error.code()));
    }
}
