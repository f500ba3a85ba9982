// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * What topics have when they set nothing themselves: a broker's configuration under its topic names, in the topics' units.
 * {@code log.retention.hours=24} is a topic's {@code retention.ms=86400000}.
 */
public final class TopicDefaults {
    /** Which broker configurations stand for a topic's, the strongest first. */
    public static final Map<String, List<ConfigSynonym>> SYNONYMS = synonyms();

    private static final Map<String, ConfigDef.ConfigKey> TOPIC_KEYS =
            LogConfig.configDefCopy().configKeys();
    private static final String FOREVER = "-1";

    private TopicDefaults() {}

    private static Map<String, List<ConfigSynonym>> synonyms() {
        Map<String, List<ConfigSynonym>> all = new HashMap<>(ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);
        all.computeIfPresent(
                TopicConfig.RETENTION_MS_CONFIG,
                (name, kafkas) -> kafkas.stream().map(TopicDefaults::orForever).toList());
        return Map.copyOf(all);
    }

    /** Any negative time keeps records for ever, in every unit; topics know -1 only. */
    private static ConfigSynonym orForever(ConfigSynonym synonym) {
        Function<String, String> converter = synonym.converter();
        return new ConfigSynonym(synonym.name(), value -> {
            String milliseconds = converter.apply(value);
            return milliseconds.trim().startsWith("-") ? FOREVER : milliseconds;
        });
    }

    /**
     * The defaults by topic configuration name. Only those that some layer sets.
     *
     * @param layers broker configurations, the strongest first
     */
    public static Map<String, String> of(List<Map<String, String>> layers) {
        Map<String, String> defaults = new HashMap<>();
        SYNONYMS.forEach((topicName, synonyms) -> {
            Given given = firstSet(layers, synonyms);
            if (given != null) {
                defaults.put(topicName, given.topicValue);
            }
        });
        return defaults;
    }

    /** Throws Kafka's ConfigException if topics could not have the defaults that follow from {@code layers}. */
    public static void check(List<Map<String, String>> layers) {
        SYNONYMS.forEach((topicName, synonyms) -> {
            Given given = firstSet(layers, synonyms);
            if (given != null) {
                given.check(topicName);
            }
        });
        LogConfig.validate(Map.of(), Map.of(), of(layers), false);
    }

    private static @Nullable Given firstSet(List<Map<String, String>> layers, List<ConfigSynonym> synonyms) {
        for (Map<String, String> layer : layers) {
            for (ConfigSynonym synonym : synonyms) {
                String value = layer.get(synonym.name());
                if (value != null) {
                    return new Given(synonym.name(), value, synonym.converter().apply(value));
                }
            }
        }
        return null;
    }

    /** A broker's configuration and what it is for topics. */
    private record Given(String name, String value, String topicValue) {
        void check(String topicName) {
            boolean isNoTime = topicName.equals(TopicConfig.RETENTION_MS_CONFIG)
                    && topicValue.trim().equals("0");
            if (isNoTime) {
                throw new ConfigException(name + "=" + value
                        + " would delete every record immediately. Use -1 to retain records forever, or a"
                        + " value of at least 1.");
            }
            ConfigDef.ConfigKey key = TOPIC_KEYS.get(topicName);
            if (key == null) {
                return;
            }
            try {
                Object parsed = ConfigDef.parseType(topicName, topicValue, key.type);
                if (key.validator != null) {
                    key.validator.ensureValid(topicName, parsed);
                }
            } catch (ConfigException e) {
                throw new ConfigException(name + "=" + value + " is not a valid default for topics: " + e.getMessage());
            }
        }
    }
}
