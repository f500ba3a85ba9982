// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class OverriddenKeysTest {
    private final MetadataDelta delta =
            new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();

    @Test
    void theStrongestDynamicValueIsComparedWithTheFile() {
        set("", "log.retention.ms", "1000");
        set("", "max.connections", "5");
        set("1", "max.connections", "7");
        set("2", "message.max.bytes", "9");

        assertThat(warnings(Map.of("max.connections", "7", "message.max.bytes", "1")))
                .isEmpty();
        assertThat(warnings(Map.of("log.retention.hours", "1", "max.connections", "5")))
                .satisfiesExactly(
                        retention -> assertThat(retention)
                                .startsWith("log.retention.hours")
                                .endsWith("--entity-default --alter --delete-config log.retention.ms"),
                        connections -> assertThat(connections)
                                .endsWith("--entity-name 1 --alter --delete-config max.connections"));
    }

    @Test
    void anInternalTopicKeepsItsPartitionCount() {
        Map<String, String> file = Map.of("offsets.topic.num.partitions", "3");
        assertThat(warnings(file)).isEmpty();

        Uuid id = new Uuid(1, 2);
        delta.replay(new TopicRecord().setName("__consumer_offsets").setTopicId(id));
        delta.replay(new PartitionRecord().setTopicId(id).setPartitionId(0));

        assertThat(warnings(file)).singleElement().asString().contains("was created with 1 partitions");
        assertThat(warnings(Map.of("offsets.topic.num.partitions", "1"))).isEmpty();
    }

    private void set(String entity, String key, String value) {
        delta.replay(new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(entity)
                .setName(key)
                .setValue(value));
    }

    private List<String> warnings(Map<String, String> file) {
        return OverriddenKeys.of(1, file, delta.apply(MetadataProvenance.EMPTY));
    }
}
