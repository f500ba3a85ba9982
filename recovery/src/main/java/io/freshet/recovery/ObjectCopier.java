// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.storage.inspect.ObjectCheck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/** Copies objects between two stores, several at a time and large ones in chunks. Used by one thread. */
public final class ObjectCopier {
    public static final long ANY_SIZE = -1;

    /** Each copy holds up to {@link ChunkSource#HELD_PARTS} parts and one chunk in memory. */
    public static final int THREADS = 8;

    private static final int CHUNK_BYTES = 4 << 20;

    private final OpenStore from;
    private final OpenStore to;
    private final ParallelReads threads;

    private long objects;
    private long bytes;

    /** @param sizeBytes the size that the object must have, or {@link #ANY_SIZE} */
    public record Item(String key, String targetKey, long sizeBytes) {
        public static Item of(String key) {
            return new Item(key, key, ANY_SIZE);
        }

        public static Item of(LiveObject object) {
            String key = ObjectKeys.dataKey(object.objectId());
            return new Item(key, key, object.sizeBytes());
        }
    }

    /** @param sizeBytes −1 if the object was not copied */
    private record Copied(Item item, long sizeBytes) {}

    public ObjectCopier(OpenStore from, OpenStore to, ParallelReads threads) {
        this.from = from;
        this.to = to;
        this.threads = threads;
    }

    /** Reports each object with its size once it is durable, and returns the keys of those that do not exist or are damaged data objects. */
    public List<String> copy(List<Item> items, BiConsumer<String, Long> onCopied) {
        List<String> missing = new ArrayList<>();
        threads.forEach(items, item -> new Copied(item, copy(item)), copied -> {
            if (copied.sizeBytes < 0) {
                missing.add(copied.item.key);
            } else {
                objects++;
                bytes += copied.sizeBytes;
                onCopied.accept(copied.item.targetKey, copied.sizeBytes);
            }
        });
        return missing;
    }

    public long objects() {
        return objects;
    }

    public long bytes() {
        return bytes;
    }

    private long copy(Item item) {
        long sizeBytes = from.stat(item.key).map(ObjectStat::sizeBytes).orElse(-1L);
        if (sizeBytes < 0 || (item.sizeBytes != ANY_SIZE && item.sizeBytes != sizeBytes)) {
            return -1;
        }
        try {
            Chunks chunks = new Chunks(item.key, sizeBytes);
            // Each request has its own timeout, and a large object can take any time.
            (sizeBytes <= ChunkSource.MIN_PART_BYTES
                            ? ChunkSource.collect(chunks)
                                    .thenCompose(body -> to.writable().put(item.targetKey, body))
                            : to.writable().putChunks(item.targetKey, chunks))
                    .join();
            return sizeBytes;
        } catch (CompletionException | FreshetException e) {
            if (from.stat(item.key).isEmpty()
                    || (FreshetException.of(e).kind() == ErrorKind.CORRUPT && isDamaged(item.key, sizeBytes))) {
                return -1;
            }
            throw FreshetException.of(e);
        }
    }

    private boolean isDamaged(String key, long sizeBytes) {
        long id = ObjectKeys.objectId(key);
        return id >= 0
                && ObjectCheck.damage(new LiveObject(id, sizeBytes, 0), from.bytes(key), true)
                        .isPresent();
    }

    private final class Chunks implements ChunkSource {
        private final String key;
        private final long sizeBytes;
        private final BlockChecksums checksums;
        private long position;

        Chunks(String key, long sizeBytes) {
            this.key = key;
            this.sizeBytes = sizeBytes;
            this.checksums = new BlockChecksums(from, key, sizeBytes);
        }

        @Override
        public CompletableFuture<List<ByteBuffer>> next() {
            if (position == sizeBytes) {
                return CompletableFuture.completedFuture(List.of());
            }
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, sizeBytes - position));
            long start = position;
            position += chunk.capacity();
            return from.writable().read(key, start, chunk).thenApply(done -> {
                checksums.check(start, chunk.flip());
                return List.of(chunk);
            });
        }
    }
}
