// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class TrafficByTopicTest {
    private static final Uuid KEPT = new Uuid(1, 1);
    private static final Uuid DELETED = new Uuid(1, 2);

    private final TrafficByTopic traffic = new TrafficByTopic();

    @Test
    void partitionsOfATopicShareItsCountersUntilItIsDeleted() {
        TopicTraffic kept = traffic.count(new TopicIdPartition(KEPT, 0, "kept"));
        assertThat(traffic.count(new TopicIdPartition(KEPT, 1, "kept"))).isSameAs(kept);
        traffic.count(new TopicIdPartition(DELETED, 0, "deleted"));
        assertThat(traffic.all()).hasSize(2);

        MetadataDelta created =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        created.replay(new TopicRecord().setName("kept").setTopicId(KEPT));
        created.replay(new TopicRecord().setName("deleted").setTopicId(DELETED));
        MetadataImage before = created.apply(new MetadataProvenance(1, 1, 0, true));
        MetadataDelta delta = new MetadataDelta.Builder().setImage(before).build();
        delta.replay(new RemoveTopicRecord().setTopicId(DELETED));
        traffic.onChange(delta, delta.apply(new MetadataProvenance(2, 1, 0, true)));

        assertThat(traffic.all()).containsExactly(kept);
        assertThat(traffic.of(DELETED)).isEmpty();
    }
}
