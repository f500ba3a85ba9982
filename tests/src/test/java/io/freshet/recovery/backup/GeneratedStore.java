// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.tests.fuzz.Samples;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A store in memory that counts requests. An intact data object needs one bit, because its ID determines its content. */
final class GeneratedStore implements ObjectStore {
    static final int OBJECT_BYTES = object(1).length;
    private static final int PREFIXES = 1 << 16;

    final BitSet ids = new BitSet();
    final NavigableMap<String, byte[]> objects = new TreeMap<>();
    long requests;

    /** The number of objects that can be written or deleted before all writes fail. */
    long writesLeft = Long.MAX_VALUE;

    static byte[] object(long id) {
        ObjectEncoder encoder = new ObjectEncoder(id, 1, ObjectFormat.MIN_BLOCK_TARGET_BYTES);
        encoder.begin(1, 0, 1);
        encoder.end(new SegmentCheckpoint(1, List.of(), new byte[0], List.of(), List.of()));
        return Samples.concatenate(encoder.finish().body());
    }

    GeneratedStore copy() {
        GeneratedStore copy = new GeneratedStore();
        copy.ids.or(ids);
        copy.objects.putAll(objects);
        return copy;
    }

    List<String> keys() {
        return Stream.concat(objects.keySet().stream(), ids.stream().mapToObj(ObjectKeys::dataKey))
                .sorted()
                .toList();
    }

    Optional<byte[]> get(String key) {
        int id = (int) ObjectKeys.objectId(key);
        return Optional.ofNullable(id >= 0 && ids.get(id) ? object(id) : objects.get(key));
    }

    void set(String key, byte @Nullable [] bytes) {
        int id = (int) ObjectKeys.objectId(key);
        boolean isGenerated = id >= 0 && bytes != null && Arrays.equals(bytes, object(id));
        if (id >= 0) {
            ids.set(id, isGenerated);
        }
        objects.compute(key, (same, old) -> isGenerated ? null : bytes);
    }

    private synchronized <T> CompletableFuture<T> request(Supplier<T> work) {
        requests++;
        return CompletableFuture.supplyAsync(work, Runnable::run);
    }

    private PutOutcome write(String key, byte @Nullable [] bytes) {
        if (writesLeft-- <= 0) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "killed");
        }
        set(key, bytes);
        return PutOutcome.CREATED;
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        return request(() -> write(key, Samples.concatenate(body))).thenRun(() -> {});
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        return request(() -> get(key).isPresent() ? PutOutcome.ALREADY_EXISTS : write(key, Samples.concatenate(body)));
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return request(() -> get(key).orElseThrow(() -> new FreshetException(ErrorKind.MISSING, key)))
                .thenAccept(bytes -> target.put(bytes, (int) position, target.remaining()));
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return request(() -> get(key).map(bytes -> new ObjectStat(key, bytes.length, 0)));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return request(() -> {
            List<ObjectStat> found = new ArrayList<>();
            if (ObjectKeys.DATA_PREFIX.startsWith(prefix) && startAfter.compareTo("data0") < 0) {
                listData(startAfter, maxKeys, found);
            }
            objects.subMap(prefix, prefix + "~").forEach((key, bytes) -> {
                if (key.compareTo(startAfter) > 0) {
                    found.add(new ObjectStat(key, bytes.length, 0));
                }
            });
            found.sort(Comparator.comparing(ObjectStat::key));
            return new ListPage(found.subList(0, Math.min(maxKeys, found.size())), found.size() > maxKeys);
        });
    }

    private void listData(String startAfter, int maxKeys, List<ObjectStat> found) {
        int after = (int) ObjectKeys.objectId(startAfter);
        int first = after < 0 ? 0 : Integer.reverse(after) >>> 16;
        int end = ids.length();
        for (int prefix = first; prefix < PREFIXES && found.size() <= maxKeys; prefix++) {
            for (int id = Integer.reverse(prefix) >>> 16; id < end && found.size() <= maxKeys; id += PREFIXES) {
                if (ids.get(id) && (prefix > first || id > after)) {
                    found.add(new ObjectStat(ObjectKeys.dataKey(id), OBJECT_BYTES, 0));
                }
            }
        }
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return request(() -> {
            keys.forEach(key -> write(key, null));
            return new DeleteOutcome(Map.of());
        });
    }

    @Override
    public String describe() {
        return "memory://generated";
    }

    @Override
    public void close() {}
}
