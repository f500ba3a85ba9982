// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.recovery.CheckedRead.Content;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.recovery.backup.BackupPoints.Stored;
import io.freshet.tables.api.TableBackups;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The points of a backup, and the objects that they need. It is read once and then kept up to date in memory. Used by one thread. */
final class BackupContents {
    private final OpenStore backup;
    private final BackupPoints.Owner owner;
    private final StoredObjects stored;
    private final Path scratch;
    private final ObjectLists lists;
    private final UsedObjects used;
    private final NavigableMap<Long, Stored> points = new TreeMap<>();

    /** Includes the points of which no copy is readable. */
    private final NavigableSet<Long> numbers;

    /** The points whose replay has failed, with the objects that it could not read. */
    private final Map<Long, List<String>> broken = new HashMap<>();

    private Optional<KeySet> newestObjects;

    BackupContents(
            OpenStore backup, BackupPoints.Owner owner, StoredObjects stored, ParallelReads threads, Path scratch) {
        this.backup = backup;
        this.owner = owner;
        this.stored = stored;
        this.scratch = scratch;
        this.lists = new ObjectLists(backup, stored, threads);
        this.used = new UsedObjects(lists);
        this.numbers = BackupPoints.numbers(backup);
        threads.forEach(
                List.copyOf(numbers),
                number -> BackupPoints.read(backup, number),
                read -> read.ifPresent(point -> points.put(point.point().number(), point)));
        this.newestObjects = Optional.ofNullable(points.lastEntry())
                .map(newest -> newest.getValue().lists())
                .flatMap(keys -> lists.read(keys.values()));
        index();
    }

    private void index() {
        Map<Long, Map<String, String>> listed = new TreeMap<>();
        points.forEach((number, point) -> {
            if (point.lists() != null) {
                listed.put(number, point.lists());
            }
        });
        used.update(listed);
    }

    String clusterId() {
        return owner.clusterId();
    }

    /** Oldest first. */
    List<BackupPoint> points() {
        return points.values().stream().map(Stored::point).toList();
    }

    Optional<BackupPoint> newest() {
        return Optional.ofNullable(points.lastEntry())
                .map(newest -> newest.getValue().point());
    }

    /** Empty if there is no point, or if its objects are unknown. */
    Optional<KeySet> newestObjects() {
        return newestObjects;
    }

    long nextNumber() {
        return numbers.isEmpty() ? 1 : numbers.last() + 1;
    }

    /** Whether the store still has exactly these points. */
    boolean isCurrent() {
        return BackupPoints.numbers(backup).equals(numbers);
    }

    /** The objects in the readable lists of all points, and the backup's own documents. */
    KeySet needed() {
        KeySet needed = used.all();
        Set<String> names = needed.names();
        names.add(BackupPoints.OWNER_KEY);
        numbers.forEach(number -> names.add(BackupPoints.key(number)));
        numbers.stream()
                .map(BackupPoints::copyKey)
                .filter(stored.present()::contains)
                .forEach(names::add);
        for (Stored point : points.values()) {
            if (point.lists() != null) {
                names.add(BackupPoints.copyKey(point.point().number()));
            }
            names.addAll(listsOf(point));
            if (!point.point().tableFiles().isEmpty()) {
                names.add(point.point().tableFiles());
            }
        }
        broken.values().forEach(names::addAll);
        return needed;
    }

    private static Collection<String> listsOf(Stored point) {
        return point.lists() == null ? List.of() : point.lists().values();
    }

    /** The needed objects that are known to be missing or damaged, and the points that are unreadable or cannot be replayed. */
    KeySet damaged() {
        KeySet damaged = stored.lacking(needed());
        numbers.stream()
                .filter(number -> !points.containsKey(number) || broken.containsKey(number))
                .map(BackupPoints::key)
                .forEach(damaged.names()::add);
        return damaged;
    }

    /** Fails with FENCED if another process has written or deleted a point. */
    void write(BackupPoint point, KeySet objects) {
        Stored document = new Stored(point, owner, lists.write(objects));
        byte[] bytes = Documents.encode(document);
        String key = BackupPoints.key(point.number());
        if (!isCurrent() || !Documents.create(backup, key, bytes)) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Another process has changed the backup in " + backup.describe()
                            + "; run only one backup for each target");
        }
        stored.add(key, new Content(bytes.length, -1));
        numbers.add(point.number());
        points.put(point.number(), document);
        newestObjects = Optional.of(objects);
        stored.put(BackupPoints.copyKey(point.number()), bytes);
        index();
    }

    /** Writes the backup's own documents again if they are missing or damaged. */
    void repairDocuments() {
        repair(BackupPoints.OWNER_KEY, owner);
        if (points.values().stream()
                .anyMatch(point -> used.includes(point.point().number())
                        && !listsOf(point).stream().allMatch(stored::has))) {
            used.clear();
        }
        index();
        replay(point -> point.lists() != null, this::rewrite);
        points.forEach((number, point) -> {
            Map<String, String> keys = point.lists();
            if (keys != null) {
                repair(BackupPoints.key(number), point);
                repair(BackupPoints.copyKey(number), point);
                String tables = keys.get(TableBackups.PREFIX);
                if (tables != null && !stored.has(point.point().tableFiles())) {
                    lists.read(List.of(tables))
                            .ifPresent(files -> repair(point.point().tableFiles(), files.names()));
                }
            }
        });
    }

    private void repair(String key, Object document) {
        if (!stored.has(key)) {
            stored.put(key, Documents.encode(document));
        }
    }

    /** Adds the lists to the newest point if release 0.4.0 wrote it. Most of the others are about to be thinned. */
    void upgradeNewest() {
        replay(point -> point.point().number() == points.lastKey(), this::rewrite);
    }

    /** Visits the objects of each selected point that has no readable lists, unless its replay has failed before. */
    void replay(Predicate<Stored> isSelected, BiConsumer<BackupPoint, KeySet> visitor) {
        try (PointReplay replay = new PointReplay(backup, stored, owner.clusterId(), scratch)) {
            for (Stored point : List.copyOf(points.values())) {
                long number = point.point().number();
                if (!used.includes(number) && !broken.containsKey(number) && isSelected.test(point)) {
                    Optional<KeySet> objects = replay.objects(point.point());
                    if (number == points.lastKey() && objects.isPresent()) {
                        newestObjects = objects;
                    }
                    objects.ifPresentOrElse(
                            found -> visitor.accept(point.point(), found),
                            () -> broken.put(number, replay.unreadable()));
                }
            }
            stored.verify(replay.unreadable());
        }
    }

    /** Permits another replay of the points whose replay has failed. */
    void retryReplays() {
        broken.clear();
    }

    private void rewrite(BackupPoint point, KeySet objects) {
        Stored document = new Stored(point, owner, lists.write(objects));
        byte[] bytes = Documents.encode(document);
        // The copy is first, so that the next process repeats an interrupted rewrite.
        stored.put(BackupPoints.copyKey(point.number()), bytes);
        stored.put(BackupPoints.key(point.number()), bytes);
        points.put(point.number(), document);
        index();
    }

    /** Deletes the expired points, and then every object that no point needs. */
    void expire(Duration keep) {
        List<BackupPoint> all = points();
        long cutoffMs = all.get(all.size() - 1).timeMs() - keep.toMillis();
        long oldest = all.stream()
                .filter(point -> point.timeMs() <= cutoffMs)
                .mapToLong(BackupPoint::number)
                .max()
                .orElse(0);
        Set<Long> expired = new TreeSet<>(numbers.headSet(oldest));
        PointSchedule.expired(all, keep).forEach(point -> expired.add(point.number()));
        delete(expired);
        replay(point -> true, this::rewrite);
        // A point whose objects are unknown may need any of them.
        if (points.keySet().stream().allMatch(used::includes)) {
            KeySet unused = stored.present().minus(needed());
            unused.names().removeIf(key -> key.startsWith(BackupPoints.COMMON_PREFIX));
            if (unused.size() > 0 && isCurrent()) {
                unused.forEachBatch(stored::delete);
            }
        }
    }

    /** Deletes the newest points, which end at this offset, but not their objects. */
    void discard(long endOffset) {
        newestObjects = Optional.empty();
        delete(points().stream()
                .filter(point -> point.endOffset() == endOffset)
                .map(BackupPoint::number)
                .collect(Collectors.toSet()));
    }

    private void delete(Set<Long> deleted) {
        if (!deleted.isEmpty()) {
            stored.delete(deleted.stream()
                    .flatMap(number -> Stream.of(BackupPoints.copyKey(number), BackupPoints.key(number)))
                    .toList());
            numbers.removeAll(deleted);
            points.keySet().removeAll(deleted);
            broken.keySet().removeAll(deleted);
        }
        index();
    }
}
