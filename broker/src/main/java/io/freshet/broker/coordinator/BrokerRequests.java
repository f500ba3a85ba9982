// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** Sends a request to another broker. Completes with the response, which may contain errors, or fails if none arrives. Does not block. */
@FunctionalInterface
public interface BrokerRequests {
    CompletableFuture<AbstractResponse> send(Node to, AbstractRequest.Builder<? extends AbstractRequest> request);
}
