// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.TopicDefaults;
import io.freshet.broker.config.WalKeys;
import io.freshet.metadata.DefaultWal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.storage.internals.log.LogConfig;

/** A topic configuration that Kafka does not have: which WAL lane the topic's records are acknowledged by. */
final class TopicLanes {
    /** The same name as the broker's default. */
    static final String NAME = WalKeys.WAL_LANE;

    private TopicLanes() {}

    /** Kafka's topic configurations, this one, and those of tables. */
    static ConfigDef topicDefinition() {
        ConfigDef all = LogConfig.configDefCopy()
                .define(NAME, ConfigDef.Type.STRING, WalKeys.BLOCK, ConfigDef.Importance.MEDIUM, WalKeys.WAL_LANE_DOC);
        FreshetKeys.FEATURE_TOPIC_KEYS.values().forEach(all::define);
        return all;
    }

    /** Kafka's stand-ins for topic configurations and this one's. */
    static Map<String, List<ConfigSynonym>> synonyms() {
        Map<String, List<ConfigSynonym>> all = new HashMap<>(TopicDefaults.SYNONYMS);
        all.put(NAME, List.of(new ConfigSynonym(NAME)));
        return all;
    }

    /** The lanes that topics can select under a controller with this configuration. */
    static List<String> of(AbstractConfig values, ConfigurationsImage image) {
        return Stream.concat(
                        values.getList(WalKeys.WAL_LANES).stream(),
                        DefaultWal.of(image)
                                .filter(recorded -> WalKeys.overriding(recorded, values.originals())
                                        .isEmpty())
                                .map(DefaultWal::lane)
                                .stream())
                .distinct()
                .toList();
    }

    /** Throws InvalidConfigurationException if {@code configs} name a lane that is not among {@code lanes}. */
    static void check(Map<String, String> configs, List<String> lanes) {
        String lane = configs.get(NAME);
        if (lane != null && !lanes.contains(lane)) {
            throw new InvalidConfigurationException("Unknown WAL lane '" + lane + "': " + NAME + " must be one of "
                    + lanes + ", the " + WalKeys.WAL_LANES
                    + " of the active controller. Set the same lanes on all brokers and controllers");
        }
    }

    /** {@code configs} without this one: what Kafka knows. */
    static Map<String, String> removedFrom(Map<String, String> configs) {
        Map<String, String> kafkas = new LinkedHashMap<>(configs);
        kafkas.remove(NAME);
        return kafkas;
    }
}
