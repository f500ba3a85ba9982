// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.state.Phase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Topic administration, in either cluster. */
record TopicSteps(Scenario scenario) {
    void addPartition(Topic topic) throws Exception {
        Side side = pickSide(topic);
        int count = topic.ends.size() + 1;
        Rejection.unlessDone(side.admin()
                .createPartitions(Map.of(topic.name, NewPartitions.increaseTo(count)))
                .all());
        scenario.clusters.awaitMetadata();
        if (!staysAtSource(side, topic)) {
            topic.grow(count);
            topic.write(1);
        }
    }

    /** What the gate {@code topics} advises for partitions that were added at the source after the switch. */
    void addMissingPartitions(Topic topic) throws Exception {
        int count = scenario.source
                .admin()
                .describeTopics(List.of(topic.name))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .size();
        if (count > topic.ends.size()) {
            scenario.note("  add the source's partitions to " + topic.name);
            scenario.freshet
                    .admin()
                    .createPartitions(Map.of(topic.name, NewPartitions.increaseTo(count)))
                    .all()
                    .get();
            scenario.clusters.awaitMetadata();
            topic.grow(count);
        }
    }

    /** No record expires during a test. {@link #deleteRecords} has that effect. */
    void changeRetention(Topic topic) throws Exception {
        pickSide(topic)
                .configure(
                        ConfigResource.Type.TOPIC,
                        topic.name,
                        "retention.ms",
                        scenario.pick(List.of("-1", "86400000", "604800000")));
        scenario.clusters.awaitMetadata();
    }

    /** Deletes the records of a partition that all groups have read. */
    void deleteRecords(Topic topic) throws Exception {
        Side side = pickSide(topic);
        TopicPartition partition = scenario.pick(List.copyOf(topic.ends.keySet()));
        long offset = scenario.groups.stream()
                .mapToLong(group -> group.positions.of(partition))
                .min()
                .orElseThrow();
        scenario.note("  " + partition + " before " + offset);
        if (side.equals(scenario.source)) {
            // Retention is longer than the lag.
            scenario.sidesOf(topic).forEach(each -> topic.read(each, topic.sourceStarts));
        }
        Rejection.unlessDone(side.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all());
        topic.sourceStarts.put(partition, offset);
        if (!staysAtSource(side, topic)) {
            topic.starts.put(partition, offset);
            for (Side each : scenario.sidesOf(topic)) {
                Side.eventually(
                        "the deletion reaches " + each,
                        () -> assertThat(each.offsets(Set.of(partition), OffsetSpec.earliest()))
                                .containsEntry(partition, offset));
            }
        }
    }

    private boolean staysAtSource(Side side, Topic topic) {
        return side.equals(scenario.source) && scenario.operator.is(topic.name, Phase.SWITCHED);
    }

    private Side pickSide(Topic topic) {
        Side side = scenario.pick(scenario.sidesOf(topic));
        scenario.note("  in " + side);
        topic.awaitPartitions(side);
        return side;
    }
}
