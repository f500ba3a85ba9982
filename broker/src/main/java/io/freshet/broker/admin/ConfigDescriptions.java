// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.Secrets;
import io.freshet.broker.config.WalKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * Describes a configuration: its value, its source, and the values that would apply if those with higher precedence were removed.
 * {@link Secrets} are never shown. Each instance serves one request.
 */
final class ConfigDescriptions {
    private static final Map<String, String> STORED_DEFAULTS = InstalledFeatures.TOPIC_KEYS.stream()
            .flatMap(keys -> keys.storedDefaults().entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final BrokerConfigs broker;
    private final boolean withSynonyms;
    private final boolean withDocumentation;
    private final Map<String, String> dynamicValues;
    private final Map<String, String> dynamicDefaults;

    ConfigDescriptions(
            BrokerConfigs broker, ConfigurationsImage image, boolean withSynonyms, boolean withDocumentation) {
        this.broker = broker;
        this.withSynonyms = withSynonyms;
        this.withDocumentation = withDocumentation;
        this.dynamicValues = broker.dynamicValues(image);
        this.dynamicDefaults = broker.dynamicDefaults(image);
    }

    DescribeConfigsResourceResult topic(LogConfig config, Properties own, String name, @Nullable Object value) {
        if (name.equals(TopicLanes.NAME)) {
            return topicLane(own);
        }
        if (InstalledFeatures.ownsTopicKey(name)) {
            return topicFeature(own, name);
        }
        Optional<ConfigDef.Type> type = Secrets.topicType(name);
        String brokerName = ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.get(name);
        List<DescribeConfigsSynonym> synonyms =
                brokerName == null ? new ArrayList<>() : brokerSynonyms(brokerName, type);
        return own(config, own, ConfigSource.TOPIC_CONFIG, new Entry(name, value, type), synonyms);
    }

    /** A topic configuration of a feature, or an alias of one. */
    DescribeConfigsResourceResult topicFeature(Properties own, String name) {
        ConfigDef.ConfigKey key = FreshetKeys.FEATURE_TOPIC_KEYS.get(name);
        FeatureTopicKeys feature = InstalledFeatures.TOPIC_KEYS.stream()
                .filter(keys -> keys.owns(name))
                .findFirst()
                .orElseThrow();
        String stored = own.containsKey(name)
                ? own.getProperty(name)
                : feature.impliedValue(broker.values(), name, Utils.propsToStringMap(own))
                        .orElse(null);
        Object value = stored != null ? stored : key == null ? null : key.defaultValue;
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        Entry entry = new Entry(name, value, Secrets.topicType(name));
        String documentation = withDocumentation && key != null ? key.documentation : null;
        if (entry.isSecret() && (stored == null || stored.isEmpty())) {
            // Kafka's topics have no null values, and tools that copy a configuration fail on one.
            return result(entry, synonyms, false, documentation).setValue("");
        }
        if (own.containsKey(name) && !STORED_DEFAULTS.containsValue(name)) {
            synonyms.add(synonym(name, entry.shown(), ConfigSource.TOPIC_CONFIG));
        }
        DescribeConfigsResourceResult result = result(entry, synonyms, false, documentation);
        if (entry.isSecret() && stored != null) {
            feature.withoutSecrets(name, stored).ifPresent(result::setValue);
        }
        return result;
    }

    /** The topic's WAL lane. */
    DescribeConfigsResourceResult topicLane(Properties own) {
        Optional<ConfigDef.Type> type = Optional.of(ConfigDef.Type.STRING);
        String value = own.getProperty(TopicLanes.NAME, broker.defaultLane());
        Entry entry = new Entry(TopicLanes.NAME, value, type);
        List<DescribeConfigsSynonym> synonyms = brokerSynonyms(TopicLanes.NAME, type);
        if (own.containsKey(TopicLanes.NAME)) {
            synonyms.add(0, synonym(TopicLanes.NAME, value, ConfigSource.TOPIC_CONFIG));
        }
        DescribeConfigsResourceResult lane =
                result(entry, synonyms, false, withDocumentation ? WalKeys.WAL_LANE_DOC : null);
        // A new cluster records its default as a dynamic one, which tools would copy to Kafka.
        return lane.configSource() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id()
                ? lane.setConfigSource(ConfigSource.DEFAULT_CONFIG.id())
                : lane;
    }

    DescribeConfigsResourceResult group(GroupConfig config, Properties own, String name, @Nullable Object value) {
        Optional<ConfigDef.Type> type = GroupConfig.configType(name);
        List<DescribeConfigsSynonym> synonyms = GroupConfig.brokerSynonym(name)
                .map(brokerName -> brokerSynonyms(brokerName, type))
                .orElseGet(() -> groupDefault(name, type));
        return own(config, own, ConfigSource.GROUP_CONFIG, new Entry(name, value, type), synonyms);
    }

    /** Of a setting that only groups have. */
    private static List<DescribeConfigsSynonym> groupDefault(String name, Optional<ConfigDef.Type> type) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        Object value = GroupConfig.CONFIG_DEF.defaultValues().get(name);
        if (value != null) {
            synonyms.add(synonym(name, new Entry(name, value, type).shown(), ConfigSource.DEFAULT_CONFIG));
        }
        return synonyms;
    }

    DescribeConfigsResourceResult clientMetrics(
            ClientMetricsConfigs config, Properties own, String name, @Nullable Object value) {
        Entry entry = new Entry(name, value, ClientMetricsConfigs.configType(name));
        return own(config, own, ConfigSource.CLIENT_METRICS_CONFIG, entry, new ArrayList<>());
    }

    private DescribeConfigsResourceResult own(
            AbstractConfig config,
            Properties own,
            ConfigSource ownSource,
            Entry entry,
            List<DescribeConfigsSynonym> synonyms) {
        if (own.containsKey(entry.name)) {
            synonyms.add(0, synonym(entry.name, entry.shown(), ownSource));
        }
        return result(entry, synonyms, false, withDocumentation ? config.documentationOf(entry.name) : null);
    }

    /** @param isPerBroker whether the broker's own view is described, not just the cluster's dynamic defaults */
    DescribeConfigsResourceResult broker(String name, @Nullable Object value, boolean isPerBroker) {
        ConfigDef.ConfigKey key = definitionOf(name);
        Entry entry = new Entry(name, value, Optional.ofNullable(key).map(known -> known.type));
        List<DescribeConfigsSynonym> synonyms = brokerSynonyms(name, entry.type);
        if (!isPerBroker) {
            synonyms.removeIf(synonym -> synonym.source() != ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id());
        }
        String documentation =
                withDocumentation && key != null ? DynamicKeys.documentation(name, key.documentation) : null;
        return result(entry, synonyms, !DynamicKeys.isAccepted(name), documentation);
    }

    private ConfigDef.@Nullable ConfigKey definitionOf(String name) {
        ConfigDef.ConfigKey key = broker.definition().configKeys().get(name);
        return key == null ? DynamicKeys.dynamicOnly(name) : key;
    }

    /** All broker configuration's effective values: the file's, with the dynamic ones that take effect over them. */
    Map<String, Object> effectiveBrokerValues() {
        Map<String, Object> effective = new HashMap<>(broker.values().nonInternalValues());
        broker.staticConfigs().forEach(effective::putIfAbsent);
        putParsed(effective, dynamicDefaults);
        putParsed(effective, dynamicValues);
        return effective;
    }

    Map<String, String> dynamicDefaults() {
        return dynamicDefaults;
    }

    private void putParsed(Map<String, Object> effective, Map<String, String> layer) {
        layer.forEach((name, value) -> {
            ConfigDef.ConfigKey key = definitionOf(name);
            effective.put(name, key == null ? value : ConfigDef.parseType(name, value, key.type));
        });
    }

    private DescribeConfigsResourceResult result(
            Entry entry, List<DescribeConfigsSynonym> synonyms, boolean isReadOnly, @Nullable String documentation) {
        return new DescribeConfigsResourceResult()
                .setName(entry.name)
                .setValue(entry.shown())
                .setConfigSource(
                        synonyms.isEmpty()
                                ? ConfigSource.DEFAULT_CONFIG.id()
                                : synonyms.get(0).source())
                .setIsSensitive(entry.isSecret())
                .setReadOnly(isReadOnly)
                .setSynonyms(withSynonyms ? synonyms : List.of())
                .setDocumentation(documentation)
                .setConfigType(entry.type
                        .map(ConfigDescriptions::responseType)
                        .orElse(ConfigType.UNKNOWN)
                        .id());
    }

    /** The values of {@code name} and of the names that stand in for it, strongest layer first. */
    private List<DescribeConfigsSynonym> brokerSynonyms(String name, Optional<ConfigDef.Type> type) {
        List<String> names = DynamicBrokerConfig.brokerConfigSynonyms(name, true);
        List<DescribeConfigsSynonym> all = new ArrayList<>();
        addLayer(all, names, dynamicValues, ConfigSource.DYNAMIC_BROKER_CONFIG, type);
        addLayer(all, names, dynamicDefaults, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, type);
        addLayer(all, names, broker.staticConfigs(), ConfigSource.STATIC_BROKER_CONFIG, type);
        addLayer(all, names, defaults(names), ConfigSource.DEFAULT_CONFIG, type);
        return all;
    }

    private Map<String, String> defaults(List<String> names) {
        Map<String, String> defaults = new HashMap<>();
        for (String name : names) {
            ConfigDef.ConfigKey key = definitionOf(name);
            boolean isOfCluster = name.equals(WalKeys.WAL_LANE) || name.equals(WalKeys.WAL_LANES);
            if (key != null && isOfCluster && !broker.staticConfigs().containsKey(name)) {
                Object effective = broker.values().values().get(name);
                defaults.put(name, ConfigDef.convertToString(effective, key.type));
            } else if (key != null && key.hasDefault() && key.defaultValue != null) {
                defaults.put(name, ConfigDef.convertToString(key.defaultValue, key.type));
            }
        }
        return defaults;
    }

    private static void addLayer(
            List<DescribeConfigsSynonym> all,
            List<String> names,
            Map<String, String> layer,
            ConfigSource source,
            Optional<ConfigDef.Type> type) {
        for (String name : names) {
            String value = layer.get(name);
            if (value != null) {
                all.add(synonym(name, Secrets.isSecret(type, value) ? null : value, source));
            }
        }
    }

    private static DescribeConfigsSynonym synonym(String name, @Nullable String value, ConfigSource source) {
        return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
    }

    private static ConfigType responseType(ConfigDef.Type type) {
        return switch (type) {
            case BOOLEAN -> ConfigType.BOOLEAN;
            case STRING -> ConfigType.STRING;
            case INT -> ConfigType.INT;
            case SHORT -> ConfigType.SHORT;
            case LONG -> ConfigType.LONG;
            case DOUBLE -> ConfigType.DOUBLE;
            case LIST -> ConfigType.LIST;
            case CLASS -> ConfigType.CLASS;
            case PASSWORD -> ConfigType.PASSWORD;
        };
    }

    /** One configuration: its name, its effective value (as text if it was never parsed), its type if it is known. */
    private record Entry(String name, @Nullable Object value, Optional<ConfigDef.Type> type) {
        @Nullable
        String shown() {
            return isSecret() ? null : text();
        }

        boolean isSecret() {
            return Secrets.isSecret(type, text());
        }

        private @Nullable String text() {
            if (type.isEmpty() || value == null) {
                return null;
            }
            return value instanceof String unparsed ? unparsed : ConfigDef.convertToString(value, type.get());
        }
    }
}
