// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lists and verifies a backup. It deletes nothing, and can run beside the backup process. */
public final class BackupInspection {
    private static final int MAX_LISTED = 10_000;

    private BackupInspection() {}

    /** @param problem {@code missing}, {@code corrupt}, or {@code unusable} for a point whose metadata is incomplete */
    public record Damage(String key, String problem, boolean inNewestPoint) {}

    /** @param damaged the first 10,000 of the objects that remain damaged */
    public record Report(
            int points,
            long checkedObjects,
            long sizeBytes,
            long repairedObjects,
            long damagedObjects,
            List<Damage> damaged) {}

    /** The readable points, oldest first. */
    public static List<BackupPoint> points(OpenStore backup) {
        BackupPoints.requireOwner(backup);
        List<BackupPoint> points = new ArrayList<>();
        try (ParallelReads threads = new ParallelReads(ObjectCopier.THREADS)) {
            BackupPoints.forEach(backup, threads, stored -> points.add(stored.point()));
        }
        return points;
    }

    /**
     * Reads every object that a point needs.
     *
     * @param source the cluster's store, from which damaged objects are copied again; without it, nothing is written
     */
    public static Report verify(OpenStore backup, @Nullable OpenStore source, Path scratch) {
        BackupPoints.Owner owner = BackupPoints.requireOwner(backup);
        if (source != null) {
            Backup.requireSame(owner, backup, Backup.ownerOf(source), source);
        }
        try (ParallelReads threads = new ParallelReads(ObjectCopier.THREADS)) {
            StoredObjects stored = new StoredObjects(backup, threads);
            stored.listAll();
            Supplier<BackupContents> load = () -> new BackupContents(backup, owner, stored, threads, scratch);
            BackupContents held = load.get();
            KeySet checked = new KeySet();
            KeySet damaged = check(held, stored, checked);
            KeySet found = damaged.copy();
            // A repaired mirror segment or list can reveal further objects.
            for (long tried = 0; source != null && tried < found.size(); ) {
                tried = found.size();
                ObjectCopier copier = new ObjectCopier(source, backup, threads);
                damaged.names().removeIf(key -> key.startsWith(BackupPoints.ROOT));
                damaged.forEachBatch(keys -> stored.copy(copier, keys));
                held = load.get();
                held.repairDocuments();
                damaged = check(held, stored, checked);
                found.addAll(damaged);
            }
            if (damaged.size() > 0) {
                // The backup process may have deleted the points that needed them, or written the copy of a new point.
                checked.names().removeIf(key -> key.startsWith(BackupPoints.COPY_PREFIX));
                held = load.get();
                damaged = damaged.intersection(check(held, stored, checked));
            }
            if (held.points().isEmpty() && damaged.size() == 0) {
                throw new FreshetException(
                        ErrorKind.MISSING,
                        "The backup in " + backup.describe() + " has no point; run the backup until it writes one");
            }
            Optional<KeySet> newest = held.newestObjects();
            KeySet resolved = found.minus(damaged);
            return new Report(
                    held.points().size(),
                    checked.size(),
                    stored.totalBytes(),
                    resolved.size() - stored.lacking(resolved).size(),
                    damaged.size(),
                    damaged.keys()
                            .limit(MAX_LISTED)
                            .map(key -> new Damage(
                                    key,
                                    problem(stored, key),
                                    newest.isEmpty() || newest.get().contains(key)))
                            .toList());
        }
    }

    /** Reads the needed objects that are not among {@code checked}, adds them to it, and returns all damage. */
    private static KeySet check(BackupContents held, StoredObjects stored, KeySet checked) {
        KeySet needed = new KeySet();
        held.replay(point -> true, (point, objects) -> needed.addAll(objects));
        needed.addAll(held.needed());
        needed.minus(checked).forEachBatch(stored::verify);
        checked.addAll(needed);
        KeySet damaged = stored.lacking(needed);
        damaged.addAll(held.damaged());
        return damaged;
    }

    private static String problem(StoredObjects stored, String key) {
        if (stored.has(key)) {
            return "unusable";
        }
        return stored.present().contains(key) ? "corrupt" : "missing";
    }
}
