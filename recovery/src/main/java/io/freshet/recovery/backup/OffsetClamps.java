// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.partition.ProducerSnapshots;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.recovery.backup.BackupReport.ClampedOffset;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.EncodedObject;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.common.runtime.Deserializer.UnknownRecordTypeException;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Moves groups back whose position is beyond the end of a restored partition, or ahead of the output of its transaction. Brokers upload
 * independently, so a point can have a commit but not the records that it covers. The corrections are ordinary coordinator records, in one
 * new segment for each partition of the coordinators' topics.
 *
 * @param records the commits of the objects with those segments
 */
record OffsetClamps(List<ApiMessageAndVersion> records, List<ClampedOffset> offsets, Set<String> unverifiedGroups) {
    /** The offsets of the restored partitions. */
    interface Bounds {
        TopicsImage topics();

        long startOffset(TopicImage topic, int partition);

        /** {@link Long#MAX_VALUE} if there is no such partition. */
        long endOffset(TopicImage topic, int partition);
    }

    /** The positions in one partition of a coordinator's topic. */
    interface Positions {
        CoordinatorRecordSerde serde();

        /** Called for the records in order. */
        void replay(RecordBatch batch, long offset, CoordinatorRecord replayed);

        default void endTransaction(RecordBatch marker, boolean isCommitted) {}

        default void endReplay() {}

        /** Passes each position that is ahead to {@code sink}, in a fixed order, with the record that corrects it. */
        void clamp(Bounds logs, BiConsumer<ClampedOffset, CoordinatorRecord> sink);
    }

    /**
     * Writes the objects, with IDs from {@code firstObjectId} on. Every call writes the same bytes.
     *
     * @param earlierPoints visits earlier points, newest first, until the visitor returns true
     */
    static OffsetClamps write(
            RestoredLogs logs,
            CompleteTransactions transactions,
            Consumer<Predicate<RestoredLogs>> earlierPoints,
            long firstObjectId,
            long timeMs) {
        OffsetClamps clamps = new OffsetClamps(new ArrayList<>(), new ArrayList<>(), new TreeSet<>());
        BiFunction<RestoredLogs, Long, GroupPositions> groups = (point, streamId) -> replay(
                point,
                streamId,
                new GroupPositions(transactions, logs.stream(streamId).leaderEpoch()));
        Map<Long, GroupPositions> deferred = new TreeMap<>();
        for (long streamId : logs.streams(Topic.GROUP_METADATA_TOPIC_NAME)) {
            GroupPositions positions = groups.apply(logs, streamId);
            clamps.unverifiedGroups.addAll(positions.unverifiedGroups());
            if (positions.needsEarlierPoint()) {
                deferred.put(streamId, positions);
            } else {
                clamps.clamp(logs, streamId, positions, firstObjectId, timeMs);
            }
        }
        if (!deferred.isEmpty()) {
            earlierPoints.accept(earlier -> {
                deferred.forEach((streamId, positions) -> {
                    if (positions.needsEarlierPoint()) {
                        positions.addEarlier(groups.apply(earlier, streamId));
                    }
                });
                return deferred.values().stream().noneMatch(GroupPositions::needsEarlierPoint);
            });
        }
        deferred.forEach((streamId, positions) -> clamps.clamp(logs, streamId, positions, firstObjectId, timeMs));
        for (long streamId : logs.streams(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
            clamps.clamp(logs, streamId, replay(logs, streamId, new SharePositions()), firstObjectId, timeMs);
        }
        return clamps;
    }

    List<String> notes() {
        return unverifiedGroups.isEmpty()
                ? List.of()
                : List.of(
                        "These groups may be ahead of the output of their transactions: "
                                + String.join(", ", unverifiedGroups)
                                + ". Log compaction has removed the records that could verify them. Check the output of each job"
                                + " before you restart it, and move it back with kafka-consumer-groups.sh --reset-offsets if needed.");
    }

    private static <T extends Positions> T replay(RestoredLogs logs, long streamId, T positions) {
        CoordinatorRecordSerde serde = positions.serde();
        logs.forEachBatch(streamId, batch -> {
            for (Record stored : batch) {
                if (batch.isControlBatch()) {
                    positions.endTransaction(batch, ControlRecordType.parse(stored.key()) == ControlRecordType.COMMIT);
                    continue;
                }
                try {
                    positions.replay(batch, stored.offset(), serde.deserialize(stored.key(), stored.value()));
                } catch (UnknownRecordTypeException e) {
                    // The coordinator skips it too.
                }
            }
        });
        positions.endReplay();
        return positions;
    }

    private void clamp(RestoredLogs logs, long streamId, Positions positions, long firstObjectId, long timeMs) {
        CoordinatorRecordSerde serde = positions.serde();
        List<SimpleRecord> corrections = new ArrayList<>();
        positions.clamp(logs, (offset, correction) -> {
            offsets.add(offset);
            corrections.add(new SimpleRecord(timeMs, serde.serializeKey(correction), serde.serializeValue(correction)));
        });
        if (!corrections.isEmpty()) {
            StreamSegment last = logs.lastSegment(streamId).orElseThrow();
            EncodedObject object = encode(firstObjectId + records.size(), last, logs.checkpoint(last), corrections);
            logs.store().await(logs.store().writable().put(ObjectKeys.dataKey(object.objectId()), object.body()));
            records.add(new ObjectRecord(object.objectId(), object.sizeBytes(), timeMs, object.segments()).versioned());
        }
    }

    /** The records have no producer, so the state of {@code last} still holds at their end. */
    private static EncodedObject encode(
            long objectId, StreamSegment last, SegmentCheckpoint state, List<SimpleRecord> corrections) {
        long offset = last.endOffset();
        long endOffset = offset + corrections.size();
        int leaderEpoch = state.epochStarts().stream()
                .mapToInt(SegmentCheckpoint.EpochStart::leaderEpoch)
                .max()
                .orElse(0);
        ObjectEncoder encoder = new ObjectEncoder(objectId, 0, ObjectFormat.DEFAULT_BLOCK_TARGET_BYTES);
        encoder.begin(last.streamId(), offset, endOffset);
        for (SimpleRecord correction : corrections) {
            encoder.addBatches(MemoryRecords.withRecords(offset++, Compression.NONE, leaderEpoch, correction)
                    .buffer());
        }
        List<StateBlock> chain = state.stateBlocks().isEmpty()
                ? List.of()
                : List.of(new StateBlock.Loaded(last.endOffset(), endOffset, ProducerSnapshots.empty()));
        encoder.end(new SegmentCheckpoint(endOffset, state.epochStarts(), state.producerState(), List.of(), chain));
        return encoder.finish();
    }
}
