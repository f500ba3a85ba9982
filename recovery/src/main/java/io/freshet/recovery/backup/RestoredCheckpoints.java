// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.recovery.backup.BackupReport.Damage;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The checkpoints of a point. They have no records, and all producers restart after a restore, so a cluster is complete without them. */
final class RestoredCheckpoints {
    private RestoredCheckpoints() {}

    /** Returns the intact ones. A damaged one would keep its partition closed. */
    static List<Item> select(
            MirroredState state, RestoredLogs logs, OpenStore backup, ParallelReads reads, Consumer<Damage> onDamage) {
        Set<String> keys = new TreeSet<>();
        backup.forEachPage(
                ObjectKeys.CHECKPOINT_PREFIX,
                page -> page.forEach(object -> ObjectKeys.checkpoint(object.key())
                        .filter(checkpoint -> state.endOffset(checkpoint.streamId()) == checkpoint.endOffset())
                        .ifPresent(checkpoint -> keys.add(object.key()))));
        logs.allStreams()
                .filter(streamId -> state.endOffset(streamId) > 0
                        && logs.lastSegment(streamId).isEmpty())
                .forEach(streamId -> keys.add(ObjectKeys.checkpointKey(streamId, state.endOffset(streamId))));
        List<Item> intact = new ArrayList<>();
        reads.forEach(List.copyOf(keys), key -> Map.entry(key, producerState(backup, key)), read -> {
            if (read.getValue().isEmpty()) {
                onDamage.accept(new Damage(
                        read.getKey(), false, "it has no records, and its partition opens without producer state"));
            } else {
                intact.add(Item.of(read.getKey()));
            }
        });
        return intact;
    }

    /** The snapshots in a checkpoint, newest first; empty if it is missing or damaged. */
    static List<byte[]> producerState(OpenStore store, String key) {
        return Intact.object(store, key, bytes -> {
                    SegmentTrailer trailer =
                            ObjectIndex.verify(0, bytes).segments().get(0);
                    List<byte[]> snapshots =
                            new ArrayList<>(List.of(trailer.checkpoint().producerState()));
                    ObjectIndex.stateBlocks(trailer, bytes).forEach(block -> snapshots.add(1, block.bytes()));
                    return snapshots;
                })
                .orElse(List.of());
    }
}
