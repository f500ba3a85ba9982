// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.StagedObject;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ChunkSource;
import io.freshet.storage.UploadTarget;
import io.freshet.wal.replica.StagingDisk;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** One attempt to stage an object: it selects three nodes, records the entry, writes the copies, and marks the entry as written. */
final class StagedWrite {
    /** Every node keeps the entries in memory, and the catalog must have room for tables. */
    static final int MAX_OBJECTS = 40_000;

    static final int COPIES = WalPlacement.EXPRESS_STORES;
    private static final int MAX_CANDIDATES = 9;
    /** How long the other nodes may take after two have responded. */
    private static final long GRACE_MS = 100;

    private static final long GRACE_BYTES_PER_MS = 64 << 10;

    private final StagingParts parts;
    private final long objectId;
    private final List<ByteBuffer> body;
    private final long sizeBytes;
    private final Map<Integer, String> racks = new ConcurrentHashMap<>();
    private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();
    private final List<CompletableFuture<?>> copies = new CopyOnWriteArrayList<>();
    private volatile boolean isEnded;

    StagedWrite(StagingParts parts, long objectId, List<ByteBuffer> body) {
        this.parts = parts;
        this.objectId = objectId;
        this.body = body;
        this.sizeBytes = ChunkSource.sizeBytes(body);
    }

    UploadTarget.Put start() {
        CompletableFuture<Void> written = RetryLoop.start(this::select)
                .thenComposeAsync(this::stage, parts.executor())
                .whenComplete((done, error) -> isEnded = true);
        return new UploadTarget.Put(
                written,
                written.handle((done, error) -> copies.toArray(CompletableFuture<?>[]::new))
                        .thenCompose(CompletableFuture::allOf));
    }

    private CompletableFuture<List<Integer>> select() {
        if (parts.catalog().all().size() >= MAX_OBJECTS) {
            throw new FreshetException(
                    ErrorKind.THROTTLED, "The maximum of " + MAX_OBJECTS + " objects is staged already");
        }
        List<Integer> candidates = preference();
        List<Integer> first = candidates.subList(0, Math.min(COPIES, candidates.size()));
        return query(first)
                .thenCompose(available -> available.size() == first.size() || first.equals(candidates)
                        ? CompletableFuture.completedFuture(available)
                        : query(candidates))
                .thenApply(this::spread);
    }

    private List<Integer> preference() {
        return parts.replicas().nodes().preference(parts.brokerId()).stream()
                .limit(MAX_CANDIDATES)
                .toList();
    }

    private CompletableFuture<List<Integer>> query(List<Integer> nodes) {
        return await(
                nodes,
                GRACE_MS,
                ready -> ready.size() >= WalPlacement.EXPRESS_QUORUM,
                node -> parts.call(node, disk -> disk.status(false)).thenAccept(status -> {
                    if (status.isLeaving() || status.roomBytes() < sizeBytes) {
                        throw new FreshetException(
                                ErrorKind.THROTTLED,
                                status.isLeaving() ? "it is shutting down" : "its disk has reached its reserve");
                    }
                    racks.put(node, status.rack());
                }));
    }

    /** Takes one node of each rack first. */
    private List<Integer> spread(List<Integer> available) {
        Set<String> used = new HashSet<>(Set.of(""));
        Set<Integer> ordered = new LinkedHashSet<>();
        available.stream()
                .filter(node -> used.add(racks.getOrDefault(node, "")))
                .forEach(ordered::add);
        ordered.addAll(available);
        if (ordered.size() < WalPlacement.EXPRESS_QUORUM) {
            throw tooFew();
        }
        return ordered.stream().limit(COPIES).toList();
    }

    private CompletableFuture<Void> stage(List<Integer> targets) {
        Optional<StagedObject> earlier = parts.catalog().get(objectId);
        CRC32C checksum = new CRC32C();
        body.forEach(part -> checksum.update(part.duplicate()));
        // A node that is unavailable now receives its copy when it returns.
        List<Integer> nodes = Stream.concat(targets.stream(), preference().stream())
                .distinct()
                .limit(COPIES)
                .toList();
        StagedObject entry = new StagedObject(
                objectId, StagedObject.State.WRITING, sizeBytes, (int) checksum.getValue(), parts.brokerId(), nodes);
        Predicate<List<Integer>> suffice = written ->
                written.size() >= WalPlacement.EXPRESS_QUORUM && rackCount(written) >= Math.min(2, rackCount(targets));
        return swap(earlier.orElse(null), entry)
                .thenCompose(listed -> await(targets, GRACE_MS + sizeBytes / GRACE_BYTES_PER_MS, suffice, this::copy))
                .thenCompose(written -> {
                    if (!suffice.test(written)) {
                        throw tooFew();
                    }
                    return swap(entry, entry.with(StagedObject.State.WRITTEN));
                });
    }

    private long rackCount(List<Integer> nodes) {
        return nodes.stream().map(racks::get).distinct().count();
    }

    private CompletableFuture<Void> swap(@Nullable StagedObject expected, StagedObject next) {
        return parts.catalog().swap(objectId, expected, next).thenAccept(isSwapped -> {
            if (!isSwapped) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "Another broker has changed the entry of object " + objectId);
            }
        });
    }

    private CompletableFuture<Void> copy(int node) {
        Deque<ByteBuffer> rest = new ArrayDeque<>();
        body.forEach(part -> rest.add(part.slice()));
        CompletableFuture<Void> copy = copy(parts, node, objectId, sizeBytes, 0, () -> nextChunk(rest));
        copies.add(copy);
        return copy;
    }

    private CompletableFuture<List<ByteBuffer>> nextChunk(Deque<ByteBuffer> rest) {
        if (isEnded) {
            return CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "it is too slow"));
        }
        List<ByteBuffer> chunk = new ArrayList<>();
        int room = StagingDisk.MAX_CHUNK_BYTES;
        while (room > 0 && !rest.isEmpty()) {
            ByteBuffer part = rest.remove();
            int length = Math.min(room, part.remaining());
            chunk.add(part.slice(0, length));
            if (length < part.remaining()) {
                rest.addFirst(part.slice(length, part.remaining() - length));
            }
            room -= length;
        }
        return CompletableFuture.completedFuture(chunk);
    }

    /** Writes the object from {@code position} on to one node. */
    static CompletableFuture<Void> copy(
            StagingParts parts, int node, long objectId, long sizeBytes, long position, ChunkSource source) {
        if (position == sizeBytes) {
            return CompletableFuture.completedFuture(null);
        }
        return source.next().thenCompose(chunk -> {
            long next = position + ChunkSource.sizeBytes(chunk);
            return parts.call(node, disk -> disk.write(objectId, sizeBytes, position, chunk))
                    .thenCompose(done -> copy(parts, node, objectId, sizeBytes, next, source));
        });
    }

    /** Completes with the nodes whose request has succeeded, when all have ended or {@code graceMs} after those suffice. Never fails. */
    private CompletableFuture<List<Integer>> await(
            List<Integer> nodes,
            long graceMs,
            Predicate<List<Integer>> suffice,
            IntFunction<CompletableFuture<Void>> request) {
        Set<Integer> done = ConcurrentHashMap.newKeySet();
        Supplier<List<Integer>> ordered =
                () -> nodes.stream().filter(done::contains).toList();
        CompletableFuture<List<Integer>> result = new CompletableFuture<>();
        CompletableFuture<?>[] requests = nodes.stream()
                .map(node -> request.apply(node).whenComplete((nothing, error) -> {
                    if (error != null) {
                        failures.put(
                                node, String.valueOf(FreshetException.of(error).getMessage()));
                    } else if (done.add(node) && suffice.test(ordered.get())) {
                        parts.scheduler().schedule(graceMs, () -> result.complete(ordered.get()));
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(requests).whenComplete((nothing, error) -> result.complete(ordered.get()));
        return result;
    }

    private FreshetException tooFew() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                failures.entrySet().stream()
                        .map(failure -> "; node " + failure.getKey() + ": " + failure.getValue())
                        .collect(Collectors.joining("", "Fewer than two nodes accept staged objects", "")));
    }
}
