// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.record.ReplaceSegmentsRecord;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.recovery.repair.Salvage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Replaces the data objects of a point that the backup lacks or has damaged. Used by one thread. */
final class SalvagedPoint {
    private static final int PAGE = 1000;

    private final MirroredState state;
    private final Salvage salvage;
    private final Map<StreamSegment, StreamSegment> replaced = new HashMap<>();

    SalvagedPoint(MirroredState state, OpenStore backup, List<String> damagedKeys) {
        this.state = state;
        this.salvage = new Salvage(
                List.of(backup), damagedKeys.stream().map(ObjectKeys::objectId).collect(Collectors.toSet()));
        Manifests manifests = state.manifests();
        List<Long> ids = damagedKeys.isEmpty() ? List.of() : manifests.streamIds(-1, PAGE);
        while (!ids.isEmpty()) {
            ids.forEach(id -> manifests.stream(id)
                    .or(() -> manifests.keptStream(id))
                    .ifPresent(stream -> salvage.add(manifest(id), stream.startOffset())));
            ids = manifests.streamIds(ids.get(ids.size() - 1), PAGE);
        }
    }

    private List<StreamSegment> manifest(long streamId) {
        List<StreamSegment> rows = new ArrayList<>();
        long offset = 0;
        while (rows.addAll(state.manifests().segments(streamId, offset, PAGE))) {
            offset = rows.get(rows.size() - 1).endOffset();
        }
        return rows;
    }

    List<LostRecords> lost() {
        return salvage.losses().stream()
                .map(range -> LostRecords.of(
                        range,
                        state.manifests()
                                .partition(range.streamId())
                                .map(Object::toString)
                                .or(() -> state.manifests()
                                        .keptPartition(range.streamId())
                                        .map(kept -> LostRecords.deleted(kept.toString())))))
                .toList();
    }

    /** Writes the objects with the next free IDs, and returns one commit for each. */
    List<ApiMessageAndVersion> write(OpenStore target, Path scratch, long timeMs) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        salvage.write(target, scratch, () -> state.nextObjectId() + records.size(), written -> {
            List<ReplaceSegmentsRecord.RemovedSegment> removed = new ArrayList<>();
            for (StreamSegment row : written.removed()) {
                replaced.put(row, written.inserted().get(removed.size()));
                removed.add(
                        new ReplaceSegmentsRecord.RemovedSegment(row.streamId(), row.startOffset(), row.objectId()));
            }
            records.add(new ReplaceSegmentsRecord(timeMs, List.of(written.object()), removed, written.inserted())
                    .versioned());
        });
        return records;
    }

    /** The segment that holds the offsets of {@code row} after {@link #write}. */
    StreamSegment current(StreamSegment row) {
        return replaced.getOrDefault(row, row);
    }
}
