// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A set of object keys. It needs one bit per object ID for data objects. Used by one thread. */
final class KeySet {
    /** Part of the stored format. */
    private static final int PAGE_IDS = 1 << 20;

    private final NavigableMap<Long, BitSet> pages = new TreeMap<>();
    private final NavigableSet<String> names = new TreeSet<>();

    /** The data objects, by the ID of each bitmap's first bit. A bitmap may be empty. */
    NavigableMap<Long, BitSet> pages() {
        return pages;
    }

    BitSet page(long firstId) {
        return pages.computeIfAbsent(firstId, absent -> new BitSet());
    }

    /** The keys of all other objects. Modifiable. */
    NavigableSet<String> names() {
        return names;
    }

    void set(long id, boolean isMember) {
        page(id - id % PAGE_IDS).set((int) (id % PAGE_IDS), isMember);
    }

    void set(String key, boolean isMember) {
        long id = ObjectKeys.objectId(key);
        if (id >= 0) {
            set(id, isMember);
        } else if (isMember) {
            names.add(key);
        } else {
            names.remove(key);
        }
    }

    boolean contains(String key) {
        long id = ObjectKeys.objectId(key);
        return id < 0 ? names.contains(key) : page(id - id % PAGE_IDS).get((int) (id % PAGE_IDS));
    }

    void addAll(KeySet other) {
        other.pages.forEach((first, bits) -> {
            if (!bits.isEmpty()) {
                page(first).or(bits);
            }
        });
        names.addAll(other.names);
    }

    KeySet copy() {
        KeySet copy = new KeySet();
        copy.addAll(this);
        return copy;
    }

    KeySet minus(KeySet other) {
        KeySet rest = copy();
        other.pages.forEach((first, bits) -> rest.page(first).andNot(bits));
        rest.names.removeIf(other.names::contains);
        return rest;
    }

    KeySet intersection(KeySet other) {
        return minus(minus(other));
    }

    long size() {
        return names.size()
                + pages.values().stream().mapToLong(BitSet::cardinality).sum();
    }

    /** The IDs of the data objects in ascending order, without the first {@code skipped} ones. */
    LongStream ids(long skipped) {
        long first = pages.entrySet().stream()
                .flatMapToLong(page -> page.getValue().stream().mapToLong(bit -> page.getKey() + bit))
                .skip(skipped)
                .findFirst()
                .orElse(-1);
        // The iterator of a flattened stream would buffer a whole page.
        return LongStream.iterate(first, id -> id >= 0, id -> nextId(id + 1));
    }

    private long nextId(long fromId) {
        for (Map.Entry<Long, BitSet> page :
                pages.tailMap(fromId - PAGE_IDS, false).entrySet()) {
            int bit = page.getValue().nextSetBit((int) Math.max(0, fromId - page.getKey()));
            if (bit >= 0) {
                return page.getKey() + bit;
            }
        }
        return -1;
    }

    Stream<String> keys() {
        return Stream.concat(names.stream(), ids(0).mapToObj(ObjectKeys::dataKey));
    }

    /** Visits up to 1,000 keys at a time. The visitor must not change this set. */
    void forEachBatch(Consumer<List<String>> visitor) {
        Iterator<String> keys = keys().iterator();
        while (keys.hasNext()) {
            List<String> batch = new ArrayList<>();
            while (keys.hasNext() && batch.size() < 1000) {
                batch.add(keys.next());
            }
            visitor.accept(batch);
        }
    }
}
