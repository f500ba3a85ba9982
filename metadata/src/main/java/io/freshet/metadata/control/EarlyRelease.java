// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.UndoEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases kept data before its time, to free disk space. Unlike a purge, it starts no erasure, which would need space. Metadata thread. */
final class EarlyRelease {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyRelease.class);
    private static final int MAX_RECORDS = 1_000;

    private final CommandInputs inputs;

    /** An entry, or the step of one that ends at {@code untilMs}. */
    private record Item(UndoEntry entry, long untilMs, long sizeBytes, String description) {}

    EarlyRelease(CommandInputs inputs) {
        this.inputs = inputs;
    }

    Decision<Long> releaseOldest(Speculation state, long wantedBytes) {
        FreshetVersion.require(state.image(), FreshetVersion.BOUNDED_UNDO, "An early release");
        List<ApiMessageAndVersion> records = new ArrayList<>();
        Set<String> released = new TreeSet<>();
        long releasedBytes = 0;
        for (Item item : oldestFirst(state)) {
            if (releasedBytes >= wantedBytes || records.size() >= MAX_RECORDS) {
                break;
            }
            if (item.entry instanceof KeptRecords kept) {
                records.add(KeptRecordCommands.advance(state, kept, item.untilMs));
            } else {
                UndoMaintenance.removal(state, item.entry).forEach(records::add);
            }
            releasedBytes += item.sizeBytes;
            released.add(item.description);
        }
        if (!released.isEmpty()) {
            LOG.warn(
                    "The disk of the object store is running out of space, so undo is releasing {} bytes early. These can no longer be undone: {}. Add disk space, or lower undo.retention.ms",
                    releasedBytes,
                    released);
        }
        return Decision.of(records, releasedBytes);
    }

    private List<Item> oldestFirst(Speculation state) {
        List<Item> items = new ArrayList<>();
        state.undo()
                .all(DeletedTopic.class)
                .filter(topic -> topic.sizeBytes() > 0)
                .forEach(topic -> items.add(
                        new Item(topic, topic.untilMs(), topic.sizeBytes(), "the deletion of " + topic.name())));
        state.undo().all(KeptRecords.class).forEach(kept -> addSteps(items, state, kept));
        // How much log compaction will free is unknown.
        for (TopicImage topic : state.image().topics().topicsById().values()) {
            state.undo()
                    .compacted(topic.id())
                    .ifPresent(
                            mark -> items.add(new Item(mark, mark.untilMs(), 0, "log compaction of " + topic.name())));
        }
        // The end time of a step is rounded up, so it counts from the beginning of its period.
        long stepMs = Math.max(1, inputs.undoRetentionMs(state) / KeptRecordCommands.STEPS_PER_RETENTION);
        items.sort(Comparator.comparingLong(
                item -> item.entry instanceof KeptRecords ? (item.untilMs - 1) / stepMs * stepMs : item.untilMs));
        return items;
    }

    /** The records of a deleted topic are released with it. */
    private static void addSteps(List<Item> items, Speculation state, KeptRecords kept) {
        StreamBounds stream = state.manifests().bounds(kept.streamId());
        TopicImage topic = stream == null ? null : state.image().topics().getTopic(stream.topicId());
        if (stream == null || topic == null) {
            return;
        }
        for (KeptRecords.Step step : kept.steps()) {
            if (!step.isReleased() && step.endOffset() > stream.startOffset()) {
                items.add(new Item(
                        kept,
                        step.untilMs(),
                        Math.max(0, step.sizeBytes()),
                        "the deletion of records of " + topic.name()));
            }
        }
    }
}
