// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.ShareVersion;
import org.apache.kafka.server.share.LogReader;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.metrics.ShareGroupMetrics;
import org.apache.kafka.server.share.persister.Persister;

/**
 * What share partitions work with.
 *
 * @param config has Kafka's definitions of share groups
 * @param partitions those that this broker leads and may serve
 * @param groupConfigs what is configured for single groups
 * @param persister keeps the state of share partitions
 * @param deadLetters makes the writer of dead-letter queues
 * @param executor serves share consumers; its threads may wait
 * @param await the value of a future, called on such a thread
 */
public record ShareParts(
        int nodeId,
        AbstractConfig config,
        LedPartitions<PartitionQueries> partitions,
        MetadataCache cache,
        GroupConfigManager groupConfigs,
        Persister persister,
        DeadLetterWriter deadLetters,
        Executor executor,
        ToLongFunction<CompletableFuture<Long>> await,
        Permissions permissions,
        Time time) {
    /** Creates Kafka's dead-letter queue writer, which the caller must close. */
    @FunctionalInterface
    public interface DeadLetterWriter {
        ShareGroupDLQManager create(ShareGroupMetrics metrics, LogReader reader);
    }

    /** The level of share groups that the whole cluster has. */
    ShareVersion version() {
        return ShareVersion.fromFeatureLevel(
                cache.features().finalizedFeatures().getOrDefault(ShareVersion.FEATURE_NAME, (short) 0));
    }
}
