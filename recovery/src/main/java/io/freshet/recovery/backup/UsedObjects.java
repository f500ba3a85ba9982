// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The union of the objects of many points. A change reads only the lists that no other point shares. Used by one thread. */
final class UsedObjects {
    private final ObjectLists lists;
    private final NavigableMap<Long, Map<String, String>> points = new TreeMap<>();

    /** For each object other than a data object, the number of different lists that contain it. */
    private final Map<String, Integer> references = new HashMap<>();

    private KeySet data = new KeySet();

    UsedObjects(ObjectLists lists) {
        this.lists = lists;
    }

    /** Moves to these points and their lists, except for those with an unreadable list. It can be retried after a failure. */
    void update(Map<Long, Map<String, String>> wanted) {
        for (Map.Entry<Long, Map<String, String>> point : new TreeMap<>(points).entrySet()) {
            if (!point.getValue().equals(wanted.get(point.getKey())) && !remove(point.getKey(), point.getValue())) {
                clear();
                break;
            }
        }
        wanted.forEach((number, keys) -> {
            if (!includes(number)) {
                add(number, keys);
            }
        });
    }

    void clear() {
        points.clear();
        references.clear();
        data = new KeySet();
    }

    boolean includes(long number) {
        return points.containsKey(number);
    }

    KeySet all() {
        KeySet all = data.copy();
        all.names().addAll(references.keySet());
        return all;
    }

    private void add(long number, Map<String, String> keys) {
        lists.read(unshared(number, keys).values()).ifPresent(objects -> {
            objects.names().forEach(key -> references.merge(key, 1, Integer::sum));
            objects.names().clear();
            data.addAll(objects);
            points.put(number, keys);
        });
    }

    /** A retired data object never becomes live again, so if any other point uses it, the previous or the next one does. */
    private boolean remove(long number, Map<String, String> keys) {
        Map<String, String> own = unshared(number, keys);
        Optional<KeySet> removed = lists.read(own.values());
        Optional<KeySet> adjacent = lists.read(Stream.of(points.lowerEntry(number), points.higherEntry(number))
                .filter(Objects::nonNull)
                .flatMap(point -> point.getValue().entrySet().stream())
                .filter(list -> list.getKey().startsWith(ObjectKeys.DATA_PREFIX) && own.containsKey(list.getKey()))
                .map(Map.Entry::getValue)
                .toList());
        if (removed.isEmpty() || adjacent.isEmpty()) {
            return false;
        }
        data = data.minus(removed.get().minus(adjacent.get()));
        removed.get()
                .names()
                .forEach(key -> references.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1));
        points.remove(number);
        return true;
    }

    private Map<String, String> unshared(long number, Map<String, String> keys) {
        Map<String, String> own = new HashMap<>(keys);
        points.descendingMap().forEach((other, shared) -> {
            if (other != number) {
                own.entrySet().removeIf(shared.entrySet()::contains);
            }
        });
        return own;
    }
}
