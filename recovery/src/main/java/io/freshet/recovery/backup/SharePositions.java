// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.recovery.backup.BackupReport.ClampedOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The share partitions in one partition of {@code __share_group_state}. One that is clamped delivers its in-flight records again. */
final class SharePositions implements OffsetClamps.Positions {
    /** The last snapshot, with the start offset and leader epoch of later updates. */
    private final Map<ShareSnapshotKey, ShareSnapshotValue> states = new LinkedHashMap<>();

    /** The end of the offsets that have a delivery state. */
    private final Map<ShareSnapshotKey, Long> reached = new HashMap<>();

    @Override
    public CoordinatorRecordSerde serde() {
        return new ShareCoordinatorRecordSerde();
    }

    @Override
    public void replay(RecordBatch batch, long offset, CoordinatorRecord replayed) {
        ApiMessageAndVersion value = replayed.value();
        if (replayed.key() instanceof ShareSnapshotKey key) {
            states.remove(key);
            reached.remove(key);
            if (value != null && value.message() instanceof ShareSnapshotValue snapshot) {
                states.put(key, snapshot);
                snapshot.stateBatches().forEach(state -> reached.merge(key, state.lastOffset() + 1, Math::max));
            }
        } else if (replayed.key() instanceof ShareUpdateKey updated
                && value != null
                && value.message() instanceof ShareUpdateValue update) {
            ShareSnapshotKey key = new ShareSnapshotKey()
                    .setGroupId(updated.groupId())
                    .setTopicId(updated.topicId())
                    .setPartition(updated.partition());
            ShareSnapshotValue known = states.computeIfAbsent(key, absent -> new ShareSnapshotValue());
            known.setStartOffset(update.startOffset() == -1 ? known.startOffset() : update.startOffset())
                    .setLeaderEpoch(Math.max(known.leaderEpoch(), update.leaderEpoch()));
            update.stateBatches().forEach(state -> reached.merge(key, state.lastOffset() + 1, Math::max));
        }
    }

    @Override
    public void clamp(OffsetClamps.Bounds logs, BiConsumer<ClampedOffset, CoordinatorRecord> sink) {
        states.forEach((key, state) -> {
            TopicImage topic = logs.topics().getTopic(key.topicId());
            long from = Math.max(state.startOffset(), reached.getOrDefault(key, 0L));
            if (topic == null || from <= logs.endOffset(topic, key.partition())) {
                return;
            }
            long to = Math.min(state.startOffset(), logs.endOffset(topic, key.partition()));
            ShareSnapshotValue value = state.duplicate()
                    .setSnapshotEpoch(state.snapshotEpoch() + 1)
                    .setStartOffset(to)
                    .setDeliveryCompleteCount(0)
                    .setStateBatches(List.of());
            sink.accept(
                    new ClampedOffset(key.groupId(), topic.name() + "-" + key.partition(), from, to),
                    CoordinatorRecord.record(key, new ApiMessageAndVersion(value, (short) 0)));
        });
    }
}
