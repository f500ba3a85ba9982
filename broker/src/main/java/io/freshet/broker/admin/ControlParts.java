// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.AdvertisedLeaders;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.DelegationTokens;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.share.ShareCoordination;
import io.freshet.broker.transaction.TransactionParts;
import io.freshet.metadata.MetadataNode;
import java.util.function.ToLongFunction;
import org.apache.kafka.metadata.KRaftMetadataCache;

/**
 * The dependencies of the control APIs.
 *
 * @param metadata the cluster image and the controller
 * @param cache the same image in the form used for client responses; created by {@link ControlApis#cacheOf}
 * @param leaders follows {@code metadata}
 * @param configs this broker's configuration
 * @param topicConfigs effective topic configurations, shared with the partitions
 * @param groups the running group coordinator
 * @param transactions the running transaction coordinator
 * @param shares the coordinator of share partitions
 * @param partitions the partitions that this broker leads
 * @param partitionSizeBytes bytes that a partition holds between its start and its end offset
 * @param permissions the callers' permissions; the router must use the same ones
 * @param tokens follows {@code metadata}
 * @param storeName the object store's name in DescribeLogDirs, such as its URI without secrets
 */
public record ControlParts(
        MetadataNode metadata,
        KRaftMetadataCache cache,
        AdvertisedLeaders leaders,
        BrokerConfigs configs,
        TopicConfigs topicConfigs,
        GroupCoordination groups,
        TransactionParts transactions,
        ShareCoordination shares,
        PartitionLogs partitions,
        ToLongFunction<PartitionLog> partitionSizeBytes,
        Permissions permissions,
        DelegationTokens tokens,
        String storeName) {}
