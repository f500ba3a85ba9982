// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.CheckedRead.Content;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the objects of a point as lists: one for each range of object IDs, and one for each other kind of object. Points share the
 * lists that are unchanged. Used by one thread.
 */
final class ObjectLists {
    private final OpenStore backup;
    private final StoredObjects stored;
    private final ParallelReads threads;

    /** The keys of the lists of the last write. */
    private Map<Document, String> written = Map.of();

    /**
     * @param ids a bitmap in Base64, whose first bit stands for the data object {@code firstId}
     * @param objects the other objects, by key
     */
    record Document(long firstId, String ids, Map<String, Content> objects) {}

    ObjectLists(OpenStore backup, StoredObjects stored, ParallelReads threads) {
        this.backup = backup;
        this.stored = stored;
        this.threads = threads;
    }

    /** Returns the key of each list by its name. */
    Map<String, String> write(KeySet objects) {
        Map<String, Document> lists = new HashMap<>();
        objects.pages().forEach((firstId, bits) -> {
            if (!bits.isEmpty()) {
                lists.put(
                        ObjectKeys.DATA_PREFIX + firstId,
                        new Document(firstId, Base64.getEncoder().encodeToString(bits.toByteArray()), Map.of()));
            }
        });
        for (String key : objects.names()) {
            lists.computeIfAbsent(key.substring(0, key.indexOf('/') + 1), kind -> new Document(0, "", new TreeMap<>()))
                    .objects
                    .put(key, stored.content(key));
        }
        Map<String, String> keys = new TreeMap<>();
        Map<Document, String> current = new HashMap<>();
        lists.forEach((name, list) -> {
            String known = written.get(list);
            String key = known != null && stored.has(known) ? known : stored.putShared(BackupPoints.LIST_PREFIX, list);
            keys.put(name, key);
            current.put(list, key);
        });
        written = current;
        return keys;
    }

    /** The objects in these lists; empty if one of the lists is missing or damaged. */
    Optional<KeySet> read(Collection<String> keys) {
        KeySet objects = new KeySet();
        Map<String, Content> contents = new HashMap<>();
        List<String> unreadable = new ArrayList<>();
        threads.forEach(
                List.copyOf(keys), key -> Map.entry(key, Documents.readIntact(backup, key, Document.class)), read -> {
                    if (read.getValue().isEmpty() || stored.isDamaged(read.getKey())) {
                        unreadable.add(read.getKey());
                    } else {
                        Document list = read.getValue().get();
                        objects.page(list.firstId)
                                .or(BitSet.valueOf(Base64.getDecoder().decode(list.ids)));
                        contents.putAll(list.objects);
                    }
                });
        objects.names().addAll(contents.keySet());
        contents.forEach(stored::expect);
        unreadable.forEach(stored::markDamaged);
        return unreadable.isEmpty() ? Optional.of(objects) : Optional.empty();
    }
}
