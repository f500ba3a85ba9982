// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.CheckedRead.Content;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import io.freshet.tables.api.TableBackups;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The objects in a backup's store, and which of them are known to be damaged. All changes go through it. Used by one thread. */
final class StoredObjects {
    /** An object elsewhere belongs to someone else. */
    private static final List<String> OWN_PREFIXES = List.of(
            ObjectKeys.DATA_PREFIX,
            ObjectKeys.CHECKPOINT_PREFIX,
            ObjectKeys.REGISTRY_PREFIX,
            MirrorKeys.PREFIX,
            TableBackups.PREFIX,
            BackupPoints.OWNER_KEY,
            BackupPoints.PREFIX,
            BackupPoints.COPY_PREFIX,
            BackupPoints.LIST_PREFIX,
            BackupPoints.TABLE_FILES_PREFIX);

    private final OpenStore store;
    private final ParallelReads threads;
    private final KeySet present = new KeySet();
    private final KeySet damaged = new KeySet();
    private final ObjectSizes dataSizes = new ObjectSizes();
    private final Map<String, Long> otherSizes = new HashMap<>();

    /** What the objects other than data objects contained when they were copied. */
    private final Map<String, Content> contents = new HashMap<>();

    private @Nullable ListingPass listing;
    private long totalBytes;

    StoredObjects(OpenStore store, ParallelReads threads) {
        this.store = store;
        this.threads = threads;
    }

    void listAll() {
        listing = null;
        ListingPass pass = new ListingPass(store, "", present);
        pass.advance(Integer.MAX_VALUE, this::onListed);
        pass.unseen().keys().forEach(this::forget);
    }

    /** Continues the listing. If an object has disappeared, it lists all, because others are probably gone too. */
    void listSome() {
        ListingPass pass = listing == null ? new ListingPass(store, "", present) : listing;
        listing = pass;
        if (pass.advance(ListingPass.PAGES_PER_ROUND, this::onListed)) {
            listing = null;
            if (pass.unseen().intersection(present).size() > 0) {
                listAll();
            }
        }
    }

    private void onListed(ObjectStat object) {
        for (String prefix : OWN_PREFIXES) {
            if (object.key().startsWith(prefix)) {
                long previous = setSize(object.key(), object.sizeBytes());
                if (previous >= 0
                        ? previous != object.sizeBytes()
                        : damaged.names().contains(object.key())) {
                    markDamaged(object.key());
                    verify(List.of(object.key()));
                }
                return;
            }
        }
    }

    /** Reads the objects, and returns whether one of them does not exist. */
    boolean verify(List<String> keys) {
        List<String> missing = new ArrayList<>();
        threads.forEach(
                keys.stream().map(this::item).toList(),
                item -> Map.entry(item.key(), CheckedRead.verify(store, item)),
                result -> {
                    String key = result.getKey();
                    if (result.getValue().isPresent()) {
                        add(key, result.getValue().get());
                    } else if (store.stat(key).isPresent()) {
                        markDamaged(key);
                    } else {
                        forget(key);
                        missing.add(key);
                    }
                });
        return !missing.isEmpty();
    }

    /** Requires the recorded checksum only of objects that the cluster never writes again. */
    Item item(String key) {
        boolean isImmutable = key.startsWith(TableBackups.PREFIX) || key.startsWith(MirrorKeys.PREFIX);
        return new Item(
                key, key, ObjectCopier.ANY_SIZE, isImmutable ? content(key).checksum() : -1);
    }

    Content content(String key) {
        return contents.getOrDefault(key, new Content(-1, -1));
    }

    /** Accepts what a point has recorded about an object. */
    void expect(String key, Content recorded) {
        if (recorded.checksum() >= 0
                && contents.putIfAbsent(key, recorded) == null
                && has(key)
                && sizeBytes(key) != recorded.sizeBytes()) {
            verify(List.of(key));
        }
    }

    void expect(LiveObject object) {
        long sizeBytes = dataSizes.get(object.objectId());
        if (sizeBytes >= 0 && sizeBytes != object.sizeBytes()) {
            damaged.set(object.objectId(), true);
        }
    }

    /** Copies the objects that are missing or damaged here, and returns those that are missing or damaged in the source too. */
    List<String> copy(ObjectCopier copier, List<String> keys) {
        return copier.copyContents(
                keys.stream().filter(key -> !has(key)).map(this::item).toList(), this::add);
    }

    void put(String key, byte[] document) {
        store.await(store.writable().put(key, List.of(ByteBuffer.wrap(document))));
        add(key, new Content(document.length, -1));
    }

    /** Returns the key, which is derived from the content, so points share an unchanged document. */
    String putShared(String prefix, Object document) {
        byte[] bytes = Documents.encode(document);
        String key = prefix + UUID.nameUUIDFromBytes(bytes);
        if (!has(key)) {
            put(key, bytes);
        }
        return key;
    }

    /** Records an intact object. */
    void add(String key, Content content) {
        setSize(key, content.sizeBytes());
        damaged.set(key, false);
        if (!key.startsWith(ObjectKeys.DATA_PREFIX)) {
            contents.put(key, content);
        }
    }

    void markDamaged(String key) {
        damaged.set(key, true);
    }

    boolean isDamaged(String key) {
        return damaged.contains(key);
    }

    void delete(List<String> keys) {
        // First, because a failed request may have deleted them. The listing finds those that remain.
        keys.forEach(this::forget);
        keys.forEach(contents::remove);
        store.await(new ObjectMirrorStore(store.writable()).delete(keys));
    }

    private void forget(String key) {
        setSize(key, -1);
        damaged.set(key, false);
    }

    /** Returns the previous size; −1 stands for no object. */
    private long setSize(String key, long sizeBytes) {
        long id = ObjectKeys.objectId(key);
        long previous;
        if (id >= 0) {
            previous = dataSizes.put(id, sizeBytes);
            present.set(id, sizeBytes >= 0);
        } else {
            previous = Objects.requireNonNullElse(
                    sizeBytes < 0 ? otherSizes.remove(key) : otherSizes.put(key, sizeBytes), -1L);
            present.set(key, sizeBytes >= 0);
        }
        totalBytes += Math.max(0, sizeBytes) - Math.max(0, previous);
        return previous;
    }

    long sizeBytes(String key) {
        long id = ObjectKeys.objectId(key);
        return id >= 0 ? dataSizes.get(id) : otherSizes.getOrDefault(key, -1L);
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Includes the damaged objects. Callers must not change it. */
    KeySet present() {
        return present;
    }

    List<String> checkpoints() {
        return present.names().stream()
                .filter(key -> key.startsWith(ObjectKeys.CHECKPOINT_PREFIX))
                .toList();
    }

    /** Whether the object exists, and is not known to be damaged. */
    boolean has(String key) {
        return present.contains(key) && !damaged.contains(key);
    }

    /** Those of the objects that are missing or damaged. */
    KeySet lacking(KeySet wanted) {
        return wanted.minus(present.minus(damaged));
    }
}
