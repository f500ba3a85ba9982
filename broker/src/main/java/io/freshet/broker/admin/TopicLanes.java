// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.config.ExpressKeys;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.TopicDefaults;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.FreshetException;
import io.freshet.metadata.DefaultWal;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.WalLanes;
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
    private static List<String> of(AbstractConfig values, ConfigurationsImage image) {
        return Stream.concat(
                        WalKeys.lanes(values).stream(),
                        DefaultWal.of(image)
                                .filter(recorded -> WalKeys.overriding(recorded, values.originals())
                                        .isEmpty())
                                .map(DefaultWal::lane)
                                .stream())
                .distinct()
                .toList();
    }

    /** Throws InvalidConfigurationException if {@code configs} select a WAL that the controller {@code node} does not know. */
    static void check(
            Map<String, String> configs, Map<String, String> existing, AbstractConfig node, ConfigurationsImage image) {
        String lane = configs.get(NAME);
        if (lane == null) {
            return;
        }
        List<String> lanes = of(node, image);
        List<String> settings = lanes.stream()
                .map(known -> WalKeys.setting(known, node.originals()))
                .toList();
        if (lane.equals(WalKeys.REPLICATED) && settings.contains(WalKeys.EXPRESS) && !lane.equals(existing.get(NAME))) {
            throw new InvalidConfigurationException("This cluster runs the express WAL (" + ExpressKeys.URIS
                    + ") instead of the replicated WAL. Set " + NAME + " to one of " + settings);
        }
        if (!lanes.contains(WalLanes.selectedBy(lane))) {
            throw new InvalidConfigurationException("Unknown WAL lane '" + lane + "': " + NAME + " must be one of "
                    + settings + ", the " + WalKeys.WAL_LANES
                    + " of the active controller. Set the same lanes on all brokers and controllers");
        }
    }

    /** Throws InvalidConfigurationException if nodes of a cluster at this level may not understand the lane in {@code configs}. */
    static void checkLevel(Map<String, String> configs, short level) {
        if (WalKeys.REPLICATED.equals(configs.get(NAME))) {
            try {
                FreshetVersion.require(level, FreshetVersion.REPLICATED_NAME, NAME + "=replicated on a topic");
            } catch (FreshetException e) {
                throw new InvalidConfigurationException(
                        e.getMessage() + ". Until then, " + NAME + "=express selects the same WAL", e);
            }
        }
    }

    /** {@code configs} without this one: what Kafka knows. */
    static Map<String, String> removedFrom(Map<String, String> configs) {
        Map<String, String> kafkas = new LinkedHashMap<>(configs);
        kafkas.remove(NAME);
        return kafkas;
    }
}
