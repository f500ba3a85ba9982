// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.api.ClientPatterns;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.TopicDefaults;
import io.freshet.metadata.ConfigValidator;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.balance.BalanceSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.controller.ConfigurationValidator;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a resource may have a set of configurations. For the controller, which asks before it commits a change.
 * Stateless; safe for use by many threads. Throws Kafka's InvalidConfigurationException or InvalidRequestException with the
 * reason.
 */
public final class ConfigChangeValidation implements ConfigurationValidator, ConfigValidator {
    private final Map<String, String> staticConfigs;
    private final Map<String, String> staticTopicDefaults;
    private final GroupCoordinatorConfig groupConfig;
    private final ShareGroupConfig shareGroupConfig;
    private final Supplier<ConfigurationsImage> image;
    private final AbstractConfig node;

    private ConfigChangeValidation(AbstractConfig node, Supplier<ConfigurationsImage> image) {
        this.node = node;
        this.staticConfigs = Map.copyOf(BrokerConfigs.unparsed(node));
        this.staticTopicDefaults = TopicDefaults.of(List.of(staticConfigs));
        this.groupConfig = new GroupCoordinatorConfig(node);
        this.shareGroupConfig = new ShareGroupConfig(node);
        this.image = image;
    }

    /**
     * Rules that follow from the broker's file alone; no metadata image is read, so the controller may be built first.
     *
     * @param values the file's configuration, parsed
     */
    public static ConfigChangeValidation of(AbstractConfig values) {
        return of(values, () -> ConfigurationsImage.EMPTY);
    }

    /** Also accepts the cluster's default WAL for topics. */
    public static ConfigChangeValidation of(AbstractConfig values, Supplier<ConfigurationsImage> image) {
        return new ConfigChangeValidation(values, image);
    }

    /** Checks the configurations that a resource would have, whatever it has now. */
    @Override
    public void validate(ConfigResource resource, Map<String, String> newConfigs) {
        validate(resource, newConfigs, Map.of());
    }

    @Override
    public void validateLevel(ConfigResource resource, Map<String, String> values, short level) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            TopicLanes.checkLevel(values, level);
            InstalledFeatures.TOPIC_KEYS.forEach(keys -> keys.validateLevel(values, level));
        }
    }

    @Override
    public Map<String, String> topicAdditions(Map<String, String> values, Map<String, String> existingValues) {
        Map<String, String> added = new HashMap<>();
        InstalledFeatures.TOPIC_KEYS.forEach(keys -> added.putAll(keys.additions(node, values, existingValues)));
        return added;
    }

    /** Checks a resource whose configurations are all removed. */
    @Override
    public void validate(ConfigResource resource) {
        switch (resource.type()) {
            case TOPIC -> validateTopicName(resource.name());
            case BROKER -> validateBrokerName(resource.name());
            default -> throw unknownType(resource);
        }
    }

    @Override
    public void validate(ConfigResource resource, Map<String, String> newConfigs, Map<String, String> existingConfigs) {
        try {
            switch (resource.type()) {
                case TOPIC -> validateTopic(resource, newConfigs, existingConfigs);
                case BROKER -> validateBroker(resource, newConfigs);
                case CLIENT_METRICS -> validateClientMetrics(resource, withoutNulls(newConfigs, "client metrics"));
                case GROUP -> validateGroup(resource, newConfigs);
                default -> throw unknownType(resource);
            }
        } catch (ConfigException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }

    private void validateTopic(
            ConfigResource resource, Map<String, String> newConfigs, Map<String, String> existingConfigs) {
        validateTopicName(resource.name());
        Map<String, String> given = withoutNulls(newConfigs, "topic");
        TopicLanes.check(given, existingConfigs, node, image.get());
        InstalledFeatures.TOPIC_KEYS.forEach(keys -> keys.validate(node, resource.name(), given, existingConfigs));
        LogConfig.validate(onlyKafkaKeys(existingConfigs), onlyKafkaKeys(given), staticTopicDefaults, false);
    }

    private static Map<String, String> onlyKafkaKeys(Map<String, String> configs) {
        Map<String, String> kafka = new HashMap<>(TopicLanes.removedFrom(configs));
        kafka.keySet().removeIf(InstalledFeatures::ownsTopicKey);
        return kafka;
    }

    private static void validateClientMetrics(ConfigResource resource, Map<String, String> newConfigs) {
        try {
            ClientPatterns.check(newConfigs.getOrDefault(ClientMetricsConfigs.MATCH_CONFIG, ""));
        } catch (InvalidRegularExpression e) {
            throw new InvalidConfigurationException(ClientMetricsConfigs.MATCH_CONFIG + ": " + e.getMessage(), e);
        }
        ClientMetricsConfigs.validate(resource.name(), newConfigs);
    }

    private void validateGroup(ConfigResource resource, Map<String, String> newConfigs) {
        if (resource.name().isEmpty()) {
            throw new InvalidRequestException("Default group resources are not allowed.");
        }
        GroupConfig.validate(withoutNulls(newConfigs, "group"), groupConfig, shareGroupConfig);
    }

    /** Kafka rejects an invalid broker configuration with INVALID_REQUEST, not INVALID_CONFIG, and clients rely on that. */
    private void validateBroker(ConfigResource resource, Map<String, String> newConfigs) {
        validateBrokerName(resource.name());
        Properties given = new Properties();
        withoutNulls(newConfigs, "broker").forEach(given::setProperty);
        boolean perBroker = !resource.name().isEmpty();
        try {
            BalanceSettings.validate(withoutNulls(newConfigs, "broker"));
            DynamicKeys.OF_FEATURES.parse(withoutNulls(newConfigs, "broker"));
            Properties kafkas = withoutClusterWide(given, perBroker);
            DynamicBrokerConfig.validateConfigs(kafkas, kafkas, perBroker);
            DynamicKeys.check(given.stringPropertyNames());
            checkDrained(given, perBroker);
            checkCordoned(given.getProperty(MemberState.CORDONED_CONFIG, ""));
            checkMirror(given.getProperty(FreshetKeys.METADATA_MIRROR), perBroker);
            TopicDefaults.check(List.of(withoutNulls(newConfigs, "broker"), staticConfigs));
        } catch (ConfigException | InvalidConfigurationException e) {
            throw new InvalidRequestException(e.getMessage(), e);
        }
    }

    private static Properties withoutClusterWide(Properties given, boolean perBroker) {
        Properties others = new Properties();
        given.stringPropertyNames().forEach(name -> {
            if (!BalanceSettings.NAMES.contains(name)
                    && !DynamicKeys.OF_FEATURES.names().contains(name)) {
                others.setProperty(name, given.getProperty(name));
            } else if (perBroker) {
                throw new InvalidRequestException(
                        name + " is a cluster-wide configuration and cannot be set for a single broker. Use"
                                + " --entity-default.");
            }
        });
        return others;
    }

    private static void checkMirror(@Nullable String mode, boolean perBroker) {
        if (mode != null && (perBroker || !List.of("async", "off").contains(mode))) {
            throw new InvalidRequestException(FreshetKeys.METADATA_MIRROR
                    + " can only be changed dynamically to async or off, and only with --entity-default.");
        }
    }

    private static void checkCordoned(String directories) {
        if (!directories.isBlank() && !directories.trim().equals("*")) {
            throw new InvalidRequestException(
                    MemberState.CORDONED_CONFIG + " cannot list " + directories
                            + ", because partitions are not stored in log directories. Set it to * to cordon the whole broker.");
        }
    }

    private static void checkDrained(Properties given, boolean perBroker) {
        String isDrained = given.getProperty(FreshetKeys.BROKER_DRAINED);
        if (isDrained == null) {
            return;
        }
        if (!perBroker) {
            throw new InvalidRequestException(FreshetKeys.BROKER_DRAINED
                    + " is a per-broker configuration and cannot be set as a cluster-wide default. Specify a"
                    + " broker id.");
        }
        if (!isDrained.equals("true") && !isDrained.equals("false")) {
            throw new InvalidRequestException(FreshetKeys.BROKER_DRAINED + " must be true or false, not " + isDrained);
        }
    }

    private static void validateTopicName(String name) {
        if (name.isEmpty()) {
            throw new InvalidRequestException("Default topic resources are not allowed.");
        }
        Topic.validate(name);
    }

    private static void validateBrokerName(String name) {
        if (!name.isEmpty() && parseNodeId(name) < 0) {
            throw new InvalidRequestException("Invalid negative broker id " + name);
        }
    }

    static int parseNodeId(String name) {
        try {
            return Integer.parseInt(name);
        } catch (NumberFormatException e) {
            throw new InvalidRequestException("Broker id must be an integer, but it is: " + name, e);
        }
    }

    private static Map<String, String> withoutNulls(Map<String, String> configs, String what) {
        List<String> nulls = new ArrayList<>();
        configs.forEach((name, value) -> {
            if (value == null) {
                nulls.add(name);
            }
        });
        if (!nulls.isEmpty()) {
            throw new InvalidConfigurationException(
                    "Null value not supported for " + what + " configs: " + String.join(",", nulls));
        }
        return new HashMap<>(configs);
    }

    private static InvalidRequestException unknownType(ConfigResource resource) {
        return new InvalidRequestException("Unknown resource type " + resource.type());
    }
}
