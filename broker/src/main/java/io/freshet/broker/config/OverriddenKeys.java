// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.config.ConfigSynonym;

/** The keys in a node's file that have no effect because of the cluster's metadata. */
public final class OverriddenKeys {
    private static final Map<String, String> PARTITION_COUNTS = Map.of(
            "offsets.topic.num.partitions", Topic.GROUP_METADATA_TOPIC_NAME,
            "transaction.state.log.num.partitions", Topic.TRANSACTION_STATE_TOPIC_NAME,
            "share.coordinator.state.topic.num.partitions", Topic.SHARE_GROUP_STATE_TOPIC_NAME);

    private OverriddenKeys() {}

    /** A warning for each. They omit the values of dynamic configurations, which can be secrets. */
    public static List<String> of(int nodeId, Map<String, String> file, MetadataImage image) {
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(file).forEach((key, value) -> {
            byDynamicValue(key, value.strip(), nodeId, image).ifPresent(warnings::add);
            byInternalTopic(key, value.strip(), image).ifPresent(warnings::add);
        });
        return warnings;
    }

    private static Optional<String> byDynamicValue(String key, String value, int nodeId, MetadataImage image) {
        for (String entity : List.of(Integer.toString(nodeId), "")) {
            Map<String, String> dynamic =
                    image.configs().configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, entity));
            Optional<String> name =
                    synonyms(key).stream().filter(dynamic::containsKey).findFirst();
            if (name.isPresent()) {
                return name.filter(found -> !found.equals(key) || !value.equals(dynamic.get(found)))
                        .map(found -> key + " in the configuration file is overridden by the dynamic configuration "
                                + found + ". To use the file's value, run bin/kafka-configs.sh --bootstrap-server"
                                + " HOST:PORT --entity-type brokers "
                                + (entity.isEmpty() ? "--entity-default" : "--entity-name " + entity)
                                + " --alter --delete-config " + found);
            }
        }
        return Optional.empty();
    }

    /** The keys for the same setting, including {@code key}, such as those of the retention in other units. */
    private static List<String> synonyms(String key) {
        return TopicDefaults.SYNONYMS.values().stream()
                .map(synonyms -> synonyms.stream().map(ConfigSynonym::name).toList())
                .filter(names -> names.contains(key))
                .findFirst()
                .orElse(List.of(key));
    }

    private static Optional<String> byInternalTopic(String key, String value, MetadataImage image) {
        String name = PARTITION_COUNTS.get(key);
        TopicImage topic = name == null ? null : image.topics().getTopic(name);
        if (topic == null || value.equals(Integer.toString(topic.partitions().size()))) {
            return Optional.empty();
        }
        return Optional.of(key + "=" + value + " has no effect, because " + name + " was created with "
                + topic.partitions().size() + " partitions. Set it to that number, or remove it");
    }
}
