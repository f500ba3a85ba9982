// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.config.TopicDefaults;
import io.freshet.broker.config.WalKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.jspecify.annotations.Nullable;

/**
 * This broker's configuration, in increasing order of precedence: the file, the cluster's dynamic defaults and this broker's dynamic
 * values. Thread-safe; dynamic values are read from the image on each call.
 */
public final class BrokerConfigs {
    private final int nodeId;
    private final ConfigDef definition;
    private volatile AbstractConfig values;
    private final Map<String, String> staticConfigs;
    private final Supplier<ConfigurationsImage> image;
    private final TlsReloads tlsReloads;

    /**
     * @param definition every configuration that the broker knows, at least Kafka's server, log, replication, group
     *     coordinator and share group definitions
     * @param values the file's configuration, parsed by {@code definition}
     * @param image the configurations as applied on this node
     */
    public BrokerConfigs(int nodeId, ConfigDef definition, AbstractConfig values, Supplier<ConfigurationsImage> image) {
        this(nodeId, definition, values, image, TlsReloads.WITHOUT_TLS);
    }

    /** The same for a node that may have TLS listeners. */
    public BrokerConfigs(
            int nodeId,
            ConfigDef definition,
            AbstractConfig values,
            Supplier<ConfigurationsImage> image,
            TlsReloads tlsReloads) {
        this.tlsReloads = tlsReloads;
        this.nodeId = nodeId;
        this.definition = definition;
        this.values = values;
        this.image = image;
        this.staticConfigs = unparsed(values);
    }

    /** Replaces the values with those that include the defaults of the cluster. Called before clients are served. */
    public void useClusterDefaults(AbstractConfig effective) {
        values = effective;
    }

    static Map<String, String> unparsed(AbstractConfig values) {
        Map<String, String> given = new HashMap<>();
        values.originals().forEach((name, value) -> given.put(name, String.valueOf(value)));
        return Map.copyOf(given);
    }

    /**
     * Types, defaults and synonyms of every configuration that can be changed, for the controller.
     *
     * @param definition every configuration that the broker knows
     */
    public static KafkaConfigSchema schema(ConfigDef definition) {
        return new KafkaConfigSchema(
                Map.of(
                        ConfigResource.Type.BROKER, definition,
                        ConfigResource.Type.TOPIC, TopicLanes.topicDefinition(),
                        ConfigResource.Type.CLIENT_METRICS, ClientMetricsConfigs.configDef()),
                TopicLanes.synonyms());
    }

    public int nodeId() {
        return nodeId;
    }

    TlsReloads tlsReloads() {
        return tlsReloads;
    }

    public ConfigDef definition() {
        return definition;
    }

    /** The configuration as parsed from the file, with defaults. */
    public AbstractConfig values() {
        return values;
    }

    /** The same with what is changed while the broker runs: each read gives the newest value. */
    public AbstractConfig liveValues() {
        return new LiveBrokerConfig(this);
    }

    /** What the file set, unparsed. */
    public Map<String, String> staticConfigs() {
        return staticConfigs;
    }

    public ConfigurationsImage image() {
        return image.get();
    }

    /** The cluster-wide dynamic values. */
    public Map<String, String> dynamicDefaults(ConfigurationsImage from) {
        return from.configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, ""));
    }

    /** This broker's own dynamic values. */
    public Map<String, String> dynamicValues(ConfigurationsImage from) {
        return from.configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId)));
    }

    /** The defaults of topic configurations that follow from all layers, by topic configuration name. */
    Map<String, String> topicDefaults(ConfigurationsImage from) {
        return TopicDefaults.of(List.of(dynamicValues(from), dynamicDefaults(from), staticConfigs));
    }

    /** The {@code wal.lane} of topics that set none. */
    String defaultLane() {
        return WalKeys.setting(values.getString(TopicLanes.NAME), staticConfigs);
    }

    boolean isAutoCreateEnabled() {
        return values.getBoolean(ServerLogConfigs.AUTO_CREATE_TOPICS_ENABLE_CONFIG);
    }

    boolean isTopicDeletionEnabled() {
        return values.getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG);
    }

    /** Partitions of a topic made without a count; empty leaves it to the controller. */
    @Nullable
    Integer givenPartitionCount() {
        return staticConfigs.containsKey(ServerLogConfigs.NUM_PARTITIONS_CONFIG)
                ? values.getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG)
                : null;
    }

    /** The partition count that {@code topic} specifies, or this node's default if it specifies none. */
    int partitionCount(CreatableTopic topic) {
        if (!topic.assignments().isEmpty()) {
            return topic.assignments().size();
        }
        return topic.numPartitions() == CreateTopicsRequest.NO_NUM_PARTITIONS
                ? values.getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG)
                : topic.numPartitions();
    }

    /** Replication factor of a topic made without one; empty leaves it to the controller. */
    @Nullable
    Short givenReplicationFactor() {
        return staticConfigs.containsKey(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG)
                ? values.getInt(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG)
                        .shortValue()
                : null;
    }

    int maxPartitionsPerDescription() {
        return values.getInt(ServerConfigs.MAX_REQUEST_PARTITION_SIZE_LIMIT_CONFIG);
    }
}
