// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Restarts the time of undo in a restored cluster. Otherwise, its brokers would at once delete what has expired since the point, which may
 * be the reason for the restore.
 */
record UndoRenewal(List<ApiMessageAndVersion> records, List<String> notes) {
    static UndoRenewal of(MirroredState state, ServerConfig config, long nowMs) {
        UndoState undo = state.undo();
        Long configured = config.kafka().getLong(UndoState.RETENTION_MS_CONFIG);
        long retentionMs = undo.retentionMs(
                state.image(), configured == null ? Map.of() : Map.of(UndoState.RETENTION_MS_CONFIG, configured));
        if (retentionMs == 0) {
            return new UndoRenewal(
                    List.of(),
                    List.of(
                            "Undo is off, so the brokers permanently delete the records that have expired since the point."
                                    + " To raise retention.ms first, start them with a high log.initial.task.delay.ms."));
        }
        long untilMs = nowMs + retentionMs;
        Stream<UndoEntry> renewed = Stream.<Stream<? extends UndoEntry>>of(
                        Stream.of(new UndoEntry.Lowered(UndoEntry.CLUSTER, untilMs)),
                        undo.all(UndoEntry.Lowered.class)
                                .filter(UndoEntry.Lowered::isOfCompaction)
                                .map(mark -> new UndoEntry.Lowered(mark.subject(), untilMs, mark.heldBytes())),
                        undo.all(DeletedTopic.class).map(topic -> topic.keptUntil(untilMs)),
                        undo.all(KeptRecords.class).map(kept -> kept.keptUntil(untilMs)))
                .flatMap(entries -> entries);
        List<String> notes = new ArrayList<>();
        notes.add("The " + undo.all(DeletedTopic.class).count()
                + " deleted topics of the point, and the records that retention removes, are kept until "
                + Instant.ofEpochMilli(untilMs) + "; see bin/freshet topic deleted.");
        List<String> compacted = newlyCompacted(state);
        if (!compacted.isEmpty()) {
            notes.add(
                    "Log compaction was enabled shortly before the point for these topics: "
                            + String.join(", ", compacted)
                            + ". If that was a mistake, set cleanup.policy back as soon as the cluster starts, or restore an earlier point.");
        }
        return new UndoRenewal(renewed.map(UndoCodec::put).toList(), notes);
    }

    private static List<String> newlyCompacted(MirroredState state) {
        return state.image().topics().topicsById().values().stream()
                .filter(topic -> isNewlyCompacted(
                        state,
                        topic.id(),
                        topic.partitions().size(),
                        state.image()
                                .configs()
                                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))))
                .map(TopicImage::name)
                .sorted()
                .toList();
    }

    /** Whether log compaction was enabled recently for a topic that had records. The mark remains if the change is reverted. */
    static boolean isNewlyCompacted(MirroredState state, Uuid topicId, int partitions, Map<String, String> configs) {
        String policy = configs.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        boolean isCompacted = policy == null
                ? !state.undo().defaults().isApplied()
                : policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT);
        return isCompacted
                && state.undo()
                        .compacted(topicId)
                        .filter(mark -> IntStream.range(0, partitions).anyMatch(index -> mark.limitBytes(index) > 0))
                        .isPresent();
    }
}
