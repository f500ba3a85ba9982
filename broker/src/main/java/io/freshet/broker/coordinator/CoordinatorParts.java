// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import com.yammer.metrics.core.MetricsRegistry;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * What a coordinator works with.
 *
 * @param nodeId this broker's node id
 * @param config parsed configuration that has Kafka's definitions of the coordinator
 * @param metadata the cluster image and its changes
 * @param partitions the partitions that this broker leads, subject to its lease
 * @param topicConfigs a topic's effective configuration by topic name
 * @param scheduler repeats what failed
 * @param waits where requests wait for the coordinator
 * @param time clock of the coordinator's timeouts and timestamps
 * @param metrics receives the coordinator's Kafka metrics; closed by its owner
 * @param registry receives the coordinator's Yammer metrics; closed by its owner
 */
public record CoordinatorParts(
        int nodeId,
        AbstractConfig config,
        MetadataNode metadata,
        PartitionLogs partitions,
        Function<String, LogConfig> topicConfigs,
        Scheduler scheduler,
        RequestWaits waits,
        Time time,
        Metrics metrics,
        MetricsRegistry registry) {}
