// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StagedObject;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.replica.StagingDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The object store as readers see it: it reads a staged object from the nodes that have it. Thread-safe. */
public final class StagingStore extends ForwardingStore {
    /** A node that takes longer is asked last from then on, so that one slow disk delays few reads. */
    private static final long TIMEOUT_MS = 1_000;

    private static final long LAST_TIMEOUT_MS = 30_000;
    private static final long AVOIDED_MS = 30_000;

    private final StagingParts parts;
    private final Map<Integer, Long> failedAtMs = new ConcurrentHashMap<>();
    /** For each staged object, how often a reader has found it to be damaged. */
    private final Map<Long, Integer> rotations = new ConcurrentHashMap<>();

    public StagingStore(StagingParts parts) {
        super(parts.bucket());
        this.parts = parts;
    }

    /** A reader could not use the bytes of an object. If it is staged, the next reads use another copy. */
    public void suspect(long objectId) {
        rotations.keySet().removeIf(id -> staged(id).isEmpty());
        staged(objectId).ifPresent(entry -> rotations.merge(objectId, 1, Integer::sum));
    }

    private Optional<StagedObject> staged(String key) {
        long objectId = ObjectKeys.objectId(key);
        return objectId < 0 ? Optional.empty() : staged(objectId);
    }

    private Optional<StagedObject> staged(long objectId) {
        return parts.catalog().get(objectId).filter(entry -> entry.state() == StagedObject.State.WRITTEN);
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        Optional<StagedObject> entry = staged(key);
        if (entry.isEmpty()) {
            return super.read(key, position, target);
        }
        if (position + target.remaining() > entry.get().sizeBytes()) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.CORRUPT,
                    "Object '" + key + "' has only " + entry.get().sizeBytes() + " bytes"));
        }
        return read(key, order(entry.get()), position, target, null);
    }

    private List<Integer> order(StagedObject entry) {
        List<Integer> nodes = new ArrayList<>(entry.nodes());
        nodes.sort(Comparator.comparing(node -> node != parts.brokerId()));
        Collections.rotate(nodes, -rotations.getOrDefault(entry.objectId(), 0));
        long sinceMs = parts.nowMs() - AVOIDED_MS;
        Map<Integer, Long> failed = Map.copyOf(failedAtMs);
        nodes.sort(Comparator.comparingLong(node -> Math.max(sinceMs, failed.getOrDefault(node, sinceMs))));
        return nodes;
    }

    /** @param unavailable the failure of an earlier node that may have a copy */
    private CompletableFuture<Void> read(
            String key, List<Integer> nodes, long position, ByteBuffer target, @Nullable FreshetException unavailable) {
        if (!target.hasRemaining()) {
            return CompletableFuture.completedFuture(null);
        }
        if (nodes.isEmpty()) {
            // The nodes delete their copies when the store has the object, which this node may not have seen yet.
            return unavailable != null && staged(key).isPresent()
                    ? CompletableFuture.failedFuture(unavailable)
                    : super.read(key, position, target);
        }
        int node = nodes.get(0);
        int length = Math.min(target.remaining(), StagingDisk.MAX_CHUNK_BYTES);
        long timeoutMs = nodes.size() > 1 ? TIMEOUT_MS : LAST_TIMEOUT_MS;
        return parts.call(node, timeoutMs, disk -> disk.read(ObjectKeys.objectId(key), position, length))
                .handle((bytes, error) -> {
                    if (error == null) {
                        return read(key, nodes, position + length, target.put(bytes), unavailable);
                    }
                    FreshetException cause = FreshetException.of(error);
                    List<Integer> others = nodes.subList(1, nodes.size());
                    if (cause.kind() == ErrorKind.MISSING) {
                        return read(key, others, position, target, unavailable);
                    }
                    failedAtMs.put(node, parts.nowMs());
                    return read(
                            key,
                            others,
                            position,
                            target,
                            new FreshetException(
                                    ErrorKind.UNAVAILABLE,
                                    "Failed to read the staged object '" + key + "' from node " + node + ": "
                                            + cause.getMessage(),
                                    cause));
                })
                .thenCompose(next -> next);
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        Optional<StagedObject> entry = staged(key);
        if (entry.isEmpty()) {
            return super.readEnd(key, target);
        }
        long sizeBytes = entry.get().sizeBytes();
        int count = (int) Math.min(sizeBytes, target.remaining());
        return read(key, sizeBytes - count, target.slice(target.position(), count))
                .thenApply(done -> {
                    target.position(target.position() + count);
                    return sizeBytes;
                });
    }

    @Override
    public CompletableFuture<Optional<ObjectStore.ObjectStat>> stat(String key) {
        return staged(key)
                .map(entry -> CompletableFuture.completedFuture(Optional.of(new ObjectStore.ObjectStat(
                        key, entry.sizeBytes(), parts.clock().wallMs()))))
                .orElseGet(() -> super.stat(key));
    }

    /** A staged object would reappear in the store after its deletion, so the caller must retry. */
    @Override
    public CompletableFuture<ObjectStore.DeleteOutcome> delete(Collection<String> keys) {
        Map<String, String> failed = new HashMap<>();
        keys.forEach(key -> staged(key).ifPresent(entry -> failed.put(key, "it is still staged")));
        return super.delete(
                        keys.stream().filter(key -> !failed.containsKey(key)).toList())
                .thenApply(outcome -> {
                    failed.putAll(outcome.failed());
                    return new ObjectStore.DeleteOutcome(failed);
                });
    }
}
