// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.NodeReport;
import io.freshet.broker.outcome.FailingPartition;
import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.RequestHandler;
import io.freshet.wal.slot.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumResponseData;

/**
 * The state of a broker that accepts clients.
 *
 * @param bootstrap where Kafka clients reach this broker
 * @param departure present while this broker has released its partitions: the cause, as a sentence without its subject
 * @param voters the reports of the other voters that are not active brokers, by ID; omits those that do not respond within seconds
 * @param requests handles a Kafka request like one from the network, with quotas and authorization
 */
public record BrokerStatus(
        String bootstrap,
        HealthChecks health,
        Supplier<Optional<String>> departure,
        Supplier<List<StoreStatus>> expressStores,
        Supplier<List<ConnectedClient>> clients,
        Supplier<CompletableFuture<DescribeQuorumResponseData>> quorum,
        Supplier<List<FailingPartition>> failingPartitions,
        Supplier<CompletableFuture<Map<Integer, NodeReport>>> voters,
        RequestHandler requests) {}
