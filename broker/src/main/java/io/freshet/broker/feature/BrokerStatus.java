// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.broker.outcome.FailingPartition;
import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.RequestHandler;
import io.freshet.wal.slot.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumResponseData;

/**
 * The state of a broker that accepts clients.
 *
 * @param bootstrap where Kafka clients reach this broker
 * @param problems why this broker is not ready, and its warnings
 * @param departure present while this broker has released its partitions: the cause, as a sentence without its subject
 * @param failoverWarning present if the default WAL of some brokers cannot fail over
 * @param walNotice present if this broker's WAL is not the one that its configuration suggests
 * @param replicaShortfalls examines every partition, so call it on a background thread
 * @param requests handles a Kafka request like one from the network, with quotas and authorization
 */
public record BrokerStatus(
        String bootstrap,
        Supplier<List<String>> problems,
        Supplier<Optional<String>> departure,
        Supplier<List<StoreStatus>> expressStores,
        Supplier<List<ConnectedClient>> clients,
        Supplier<CompletableFuture<DescribeQuorumResponseData>> quorum,
        Supplier<Optional<String>> failoverWarning,
        Optional<WalNotice> walNotice,
        Supplier<List<ReplicaShortfall>> replicaShortfalls,
        Supplier<List<FailingPartition>> failingPartitions,
        LowDisks disks,
        RequestHandler requests) {
    /** What a broker does and why, and what to do about it. Both texts lack their final period. */
    public record WalNotice(String what, String advice) {}

    /** What to do about a WAL that cannot fail over. */
    public static final String FAILOVER_ADVICE =
            "For automatic failover, use the replicated WAL (wal.lanes=replicated,s3 and wal.lane=replicated, with three or more voters and freshet.version 6) or the S3 WAL (wal.lanes=s3 and wal.lane=s3), or set wal.takeover.path; see docs/get-started/choosing-a-wal.md";
}
