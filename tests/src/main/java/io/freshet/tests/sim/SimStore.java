// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.StoreArguments;
import io.freshet.objectstore.driver.PageAssembly;
import io.freshet.objectstore.driver.StoreDriver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the object store holds, at the moment. */
public final class SimStore {
    public record StoredObject(byte[] bytes, String nonce, long modifiedAtMs) {}

    private final SimTime time;
    private final NavigableMap<String, StoredObject> objects = new TreeMap<>();
    /** Accidentally deleted objects. */
    private final Map<String, StoredObject> lost = new HashMap<>();

    private Watcher watcher = (key, bytes) -> {};
    private long listRequests;
    private long stormEndsMs;
    private long outageEndsMs;
    private long outageDelayMs;

    /** Is notified of each put, and of each deletion of an existing object. */
    public interface Watcher {
        /** @param bytes null for a deletion */
        void changed(String key, byte @Nullable [] bytes);
    }

    public SimStore(SimTime time) {
        this.time = time;
    }

    /** Another store with the same objects. */
    public SimStore copy() {
        SimStore copy = new SimStore(time);
        copy.objects.putAll(objects);
        return copy;
    }

    public void watch(Watcher newWatcher) {
        watcher = newWatcher;
    }

    /** Another store with the same watcher and no objects. */
    SimStore emptyCopy() {
        SimStore copy = new SimStore(time);
        copy.watcher = watcher;
        return copy;
    }

    public NavigableMap<String, StoredObject> objects() {
        return objects;
    }

    @Nullable
    public StoredObject get(String key) {
        return objects.get(key);
    }

    /** For audits: returns an object that exists or will be restored. */
    @Nullable
    StoredObject getOrLost(String key) {
        StoredObject object = objects.get(key);
        return object == null ? lost.get(key) : object;
    }

    /** Simulates an accidental deletion of the object. */
    public void lose(String key) {
        StoredObject object = objects.remove(key);
        if (object != null) {
            lost.put(key, object);
        }
    }

    /** Restores the lost objects whose keys have not been written since. */
    public void findLost() {
        lost.forEach(objects::putIfAbsent);
        lost.clear();
    }

    public void put(String key, byte[] bytes, String nonce) {
        objects.put(key, new StoredObject(bytes, nonce, time.wallMs()));
        watcher.changed(key, bytes);
    }

    public void delete(String key) {
        lost.remove(key);
        if (objects.remove(key) != null) {
            watcher.changed(key, null);
        }
    }

    /** Rejects all requests for {@code ms}. */
    public void storm(long ms) {
        stormEndsMs = time.nowMs() + ms;
    }

    /** Fails all requests for {@code ms}, each after {@code delayMs} or at the end of the outage. It also affects a healed swarm. */
    public void outage(long ms, long delayMs) {
        outageEndsMs = time.nowMs() + ms;
        outageDelayMs = delayMs;
    }

    /** The time after which a request fails; 0 unless there is an outage. */
    long failsAfterMs() {
        return Math.max(0, Math.min(outageDelayMs, outageEndsMs - time.nowMs()));
    }

    public boolean isStormy() {
        return time.nowMs() < stormEndsMs;
    }

    /**
     * One response to a list request. Like a versioned bucket, the store alternates between empty, short and full responses, of which
     * the first two kinds are always truncated.
     */
    public PageAssembly.Response respondToList(String prefix, String startAfter, int maxKeys) {
        long request = listRequests++;
        int limit = request % 4 == 1
                ? Math.max(1, list(prefix, startAfter, maxKeys).objects().size() / 2)
                : maxKeys;
        ListPage page = request % 4 == 0 ? new ListPage(List.of(), false) : list(prefix, startAfter, limit);
        List<ObjectStat> found = page.objects();
        String lastKey =
                found.isEmpty() ? startAfter : found.get(found.size() - 1).key();
        return new PageAssembly.Response(found, request % 4 < 2 || page.hasMore(), request + ":" + lastKey);
    }

    /** The response at a continuation token of {@link #respondToList}. */
    public PageAssembly.Response continueList(String prefix, String token) {
        return respondToList(prefix, token.substring(token.indexOf(':') + 1), StoreArguments.MAX_PAGE_KEYS);
    }

    public ListPage list(String prefix, String startAfter, int maxKeys) {
        List<ObjectStat> found = new ArrayList<>();
        String from = startAfter.compareTo(prefix) > 0 ? startAfter : prefix;
        for (Map.Entry<String, StoredObject> entry : objects.tailMap(from, true).entrySet()) {
            String key = entry.getKey();
            if (!key.startsWith(prefix) || found.size() > maxKeys) {
                break;
            }
            if (key.compareTo(startAfter) > 0) {
                found.add(new ObjectStat(
                        key, entry.getValue().bytes().length, entry.getValue().modifiedAtMs()));
            }
        }
        return StoreDriver.page(found, maxKeys);
    }
}
