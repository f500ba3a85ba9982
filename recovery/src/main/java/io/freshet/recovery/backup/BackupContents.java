// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a backup holds, and from which point on each object is unused. It is read once and then kept up to date in memory, at about 200 bytes
 * per object. Used by one thread.
 */
final class BackupContents {
    private static final long IN_USE = Long.MAX_VALUE;
    private static final int DELETES_AT_ONCE = 1000;

    /** An object elsewhere is dropped only if this process has used it, because it may belong to someone else. */
    private static final List<String> OWN_PREFIXES = List.of(
            ObjectKeys.DATA_PREFIX,
            ObjectKeys.CHECKPOINT_PREFIX,
            ObjectKeys.REGISTRY_PREFIX,
            MirrorKeys.PREFIX,
            BackupPoints.TABLE_FILES_PREFIX,
            "tables/");

    private final OpenStore backup;
    private final Map<String, Held> objects = new HashMap<>();
    private final NavigableMap<Long, BackupPoint> points = new TreeMap<>();
    private long selection;

    private static final class Held {
        /** −1 if the object was dropped and is gone. */
        long sizeBytes = -1;

        long droppedAt = IN_USE;

        /** The last selection that included it; 0 if none has. */
        long selectedIn;
    }

    BackupContents(OpenStore backup, ParallelReads reads) {
        this.backup = backup;
        BackupPoints.forEach(backup, reads, this::apply);
        backup.forEachPage("", page -> page.forEach(object -> add(object.key(), object.sizeBytes())));
    }

    private void apply(BackupPoints.Stored stored) {
        points.put(stored.point().number(), stored.point());
        stored.dropped().forEach(key -> held(key).droppedAt = stored.point().number());
        stored.returned().forEach(key -> held(key).droppedAt = IN_USE);
    }

    private Held held(String key) {
        return objects.computeIfAbsent(key, absent -> new Held());
    }

    /** Oldest first. */
    List<BackupPoint> points() {
        return List.copyOf(points.values());
    }

    Optional<BackupPoint> newest() {
        return Optional.ofNullable(points.lastEntry()).map(Map.Entry::getValue);
    }

    /** Whether the newest point is still the newest one in the store. */
    boolean isCurrent() {
        long newest = points.isEmpty() ? 0 : points.lastKey();
        List<String> found = new ArrayList<>();
        backup.forEachPage(
                BackupPoints.PREFIX,
                newest == 0 ? "" : BackupPoints.key(newest - 1),
                page -> page.forEach(object -> found.add(object.key())));
        return found.equals(newest == 0 ? List.of() : List.of(BackupPoints.key(newest)));
    }

    /** Begins to select the objects of the next point. */
    void clearSelection() {
        selection++;
    }

    /** Selects the object if the backup holds it with the right size, and returns whether it does. */
    boolean select(ObjectCopier.Item item) {
        Held held = objects.get(item.key());
        if (held == null
                || held.sizeBytes < 0
                || (item.sizeBytes() != ObjectCopier.ANY_SIZE && item.sizeBytes() != held.sizeBytes)) {
            return false;
        }
        held.selectedIn = selection;
        return true;
    }

    /** Adds and selects an object that was written. */
    void add(String key, long sizeBytes) {
        Held held = held(key);
        held.sizeBytes = sizeBytes;
        held.selectedIn = selection;
    }

    /** Stores the list and returns its key, which is derived from the content, so points share an unchanged list. */
    String addTableFiles(List<String> tableFiles) {
        if (tableFiles.isEmpty()) {
            return "";
        }
        byte[] list = Documents.encode(tableFiles);
        String key = BackupPoints.TABLE_FILES_PREFIX + UUID.nameUUIDFromBytes(list);
        if (!select(ObjectCopier.Item.of(key))) {
            Documents.create(backup, key, list);
            add(key, list.length);
        }
        return key;
    }

    List<String> keys(String prefix) {
        return objects.keySet().stream().filter(key -> key.startsWith(prefix)).toList();
    }

    /** Writes a point that uses the selected objects. Fails with FENCED if another process has written or deleted a point. */
    void write(BackupPoint point) {
        List<String> dropped = new ArrayList<>();
        List<String> returned = new ArrayList<>();
        objects.forEach((key, held) -> {
            boolean isSelected = held.selectedIn == selection;
            boolean isOwn = held.selectedIn > 0 || OWN_PREFIXES.stream().anyMatch(key::startsWith);
            if (isOwn && isSelected != (held.droppedAt == IN_USE)) {
                (isSelected ? returned : dropped).add(key);
            }
        });
        BackupPoints.Stored stored = new BackupPoints.Stored(point, dropped, returned);
        if (!isCurrent() || !Documents.create(backup, BackupPoints.key(point.number()), Documents.encode(stored))) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Another process has changed the backup in " + backup.describe()
                            + "; run only one backup for each target");
        }
        apply(stored);
    }

    /**
     * Deletes the points that were superseded at least {@code keep} before the newest one, and then the objects that only they used. The
     * wall clock plays no part, so nothing expires while no new point is written.
     */
    void expire(Duration keep) {
        long cutoffMs = points.lastEntry().getValue().timeMs() - keep.toMillis();
        long oldest = points.values().stream()
                .filter(point -> point.timeMs() <= cutoffMs)
                .mapToLong(BackupPoint::number)
                .max()
                .orElse(points.firstKey());
        // In order, so that an interruption leaves no point without the later ones that say what has returned.
        for (long number : List.copyOf(points.headMap(oldest).keySet())) {
            delete(List.of(BackupPoints.key(number)));
            points.remove(number);
        }
        List<String> unused = objects.entrySet().stream()
                .filter(object -> object.getValue().droppedAt <= oldest && object.getValue().sizeBytes >= 0)
                .map(Map.Entry::getKey)
                .toList();
        for (int start = 0; start < unused.size(); start += DELETES_AT_ONCE) {
            List<String> keys = unused.subList(start, Math.min(unused.size(), start + DELETES_AT_ONCE));
            delete(keys);
            keys.forEach(key -> held(key).sizeBytes = -1);
        }
        // While a stored point lists a key as dropped, a later point that uses it must list it as returned.
        objects.values().removeIf(held -> held.droppedAt < oldest);
    }

    private void delete(List<String> keys) {
        backup.await(new ObjectMirrorStore(backup.writable()).delete(keys));
    }
}
