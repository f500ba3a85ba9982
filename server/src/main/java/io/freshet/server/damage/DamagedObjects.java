// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.server.inspect.StateSource;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectCheck;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The live data objects that this broker has found to be missing or damaged. Only {@link #suspect} and {@link #ids} are thread-safe. */
final class DamagedObjects {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedObjects.class);
    private static final int MAX_OBJECTS = 1000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** An intact object whose reads keep failing is verified again after this many rounds. */
    private static final int CLEARED_ROUNDS = 60;

    private final ObjectStore store;
    private final StateSource state;
    private final Set<Long> suspects = ConcurrentHashMap.newKeySet();
    private final Set<Long> cleared = new HashSet<>();

    /** The version of each object that was found to be damaged. */
    private final Map<Long, Optional<ObjectStat>> damaged = new ConcurrentHashMap<>();

    private long rounds;
    private long requests;

    DamagedObjects(ObjectStore store, StateSource state) {
        this.store = store;
        this.state = state;
    }

    void suspect(long objectId) {
        if (suspects.size() < MAX_OBJECTS) {
            suspects.add(objectId);
        }
    }

    List<Long> ids() {
        return damaged.keySet().stream().sorted().toList();
    }

    /** Verifies the suspects, and one of the damaged objects, which an operator may have copied back. */
    void round() {
        if (++rounds % CLEARED_ROUNDS == 0) {
            cleared.clear();
        }
        List<Long> known = ids();
        if (!known.isEmpty()) {
            suspect(known.get((int) (rounds % known.size())));
        }
        for (long id : List.copyOf(suspects)) {
            boolean isKnown = damaged.containsKey(id);
            if (isKnown || cleared.add(id)) {
                suspects.remove(id);
                live(id).ifPresentOrElse(object -> verify(object, true), () -> damaged.remove(id));
            }
        }
    }

    /** Returns the number of requests that it took. */
    long verify(LiveObject object, boolean readsContents) {
        long id = object.objectId();
        String key = ObjectKeys.dataKey(id);
        requests = 0;
        Optional<ObjectStat> stat = await(store.statConfirmed(key));
        if (!stat.equals(damaged.get(id))) {
            Optional<String> damage =
                    ObjectCheck.damage(object, stat.map(this::bytes), readsContents || damaged.containsKey(id));
            if (damage.isEmpty() || live(id).isEmpty()) {
                damaged.remove(id);
            } else if (damaged.size() < MAX_OBJECTS && damaged.put(id, stat) == null) {
                LOG.warn(
                        "Object {} in {} is unreadable: {}. bin/freshet storage repair lists the affected records",
                        key,
                        store.describe(),
                        damage.get());
            }
        }
        return requests;
    }

    private Optional<LiveObject> live(long id) {
        return state.objects(id - 1, 1).stream()
                .filter(object -> object.objectId() == id)
                .findFirst();
    }

    private ObjectBytes bytes(ObjectStat stat) {
        return new ObjectBytes() {
            @Override
            public long sizeBytes() {
                return stat.sizeBytes();
            }

            @Override
            public ByteBuffer read(long position, int length) {
                ByteBuffer target = ByteBuffer.allocate(length);
                await(store.read(stat.key(), position, target));
                return target.flip();
            }
        };
    }

    private <T> T await(CompletableFuture<T> request) {
        requests++;
        return Waiting.on("the verification of an object", TIMEOUT, request);
    }
}
