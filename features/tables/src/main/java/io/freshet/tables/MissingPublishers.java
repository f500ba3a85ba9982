// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.MetadataNode.ImageListener;
import io.freshet.tables.api.TableProblem;
import io.freshet.tables.api.TableState;
import io.freshet.tables.api.TopicTable;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/** Tracks the tables that no broker publishes, and whose problem therefore no publisher reports. Changed by the metadata thread. */
final class MissingPublishers implements ImageListener {
    private final TableTopics topics;
    private final Clock clock;

    /** By topic, when this broker noticed it. Replaced as a whole. */
    private volatile Map<String, Long> sinceMs = Map.of();

    /** @param topics must be notified of a change first */
    MissingPublishers(TableTopics topics, Clock clock) {
        this.topics = topics;
        this.clock = clock;
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.configsDelta() == null && delta.topicsDelta() == null && delta.clusterDelta() == null) {
            return;
        }
        Map<String, Long> next = new HashMap<>();
        for (TopicTable table : topics.all()) {
            if (!TableTopics.isRunning(TableTopics.publisher(table, image), image)) {
                next.put(table.topic(), sinceMs.getOrDefault(table.topic(), clock.wallMs()));
            }
        }
        sinceMs = next;
    }

    int count() {
        return sinceMs.size();
    }

    /** A pause takes precedence, because it outlasts the outage. */
    TableState applyTo(TableState state) {
        Long since = sinceMs.get(state.topic());
        if (since == null || state.status().equals("paused")) {
            return state;
        }
        return state.with(TableProblem.stalled(
                "No broker publishes the table: partition 0 of the topic has no leader, and no broker in"
                        + " table.brokers is running. Start the brokers that are down",
                since));
    }
}
