// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the objects of points without readable lists, from the backup's copy of the mirror. Used by one thread. */
final class PointReplay implements AutoCloseable {
    private final OpenStore backup;
    private final StoredObjects stored;
    private final CheckedMirror segments;
    private final MirrorCopy mirror;
    private final LiveObjects live = new LiveObjects();

    PointReplay(OpenStore backup, StoredObjects stored, String clusterId, Path scratch) {
        this.backup = backup;
        this.stored = stored;
        this.segments = CheckedMirror.ofBackup(backup);
        this.mirror = new MirrorCopy(segments, clusterId, scratch.resolve("replay"));
    }

    /** Empty if the point's metadata is damaged. It is fastest for points in ascending order. */
    Optional<KeySet> objects(BackupPoint point) {
        try {
            MirroredState state = mirror.readTo(point.endOffset());
            Optional<String[]> tableFiles = point.tableFiles().isEmpty()
                    ? Optional.of(new String[0])
                    : Documents.readIntact(backup, point.tableFiles(), String[].class);
            if (state.summary().endOffset() != point.endOffset() || tableFiles.isEmpty()) {
                return Optional.empty();
            }
            KeySet objects = live.of(state, stored);
            objects.names().addAll(mirror.keys());
            objects.names().addAll(List.of(tableFiles.get()));
            OptionalObjects.of(state, backup, List.of()).stream()
                    .map(Item::key)
                    .filter(stored.present()::contains)
                    .forEach(objects.names()::add);
            return Optional.of(objects);
        } catch (FreshetException e) {
            if (!CheckedRead.isDamage(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The objects of the mirror that could not be read. */
    List<String> unreadable() {
        return List.copyOf(segments.unreadable());
    }

    @Override
    public void close() {
        mirror.close();
    }
}
