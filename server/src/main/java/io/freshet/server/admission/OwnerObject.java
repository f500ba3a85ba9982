// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.metadata.mirror.MirrorReader;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The ownership recorded in a store. Operations block on the store.
 *
 * @param stored the content of {@code meta/owner}; empty if it does not exist
 * @param mirrored the cluster whose metadata mirror the store holds
 * @param isDamaged whether an object is ignored: {@code meta/owner} if {@code stored} is empty, and otherwise {@code meta/cluster}
 */
public record OwnerObject(Optional<StoreOwner> stored, Optional<String> mirrored, boolean isDamaged) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static OwnerObject read(ObjectStore store) {
        return new OwnerObject(ownerOf(store), MirrorReader.clusterId(new ObjectMirrorStore(store)), false);
    }

    /** Ignores one damaged object, for a node of {@code clusterId} that then has to prove that the store is its own. */
    public static OwnerObject readDespiteDamage(ObjectStore store, String clusterId) {
        ObjectMirrorStore mirror = new ObjectMirrorStore(store);
        Optional<StoreOwner> stored;
        try {
            stored = ownerOf(store);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT
                    || StoreOwner.isNewer(
                            Waiting.on("the read of " + StoreOwner.KEY, TIMEOUT, mirror.read(StoreOwner.KEY)))) {
                throw e;
            }
            return new OwnerObject(Optional.empty(), MirrorReader.clusterId(mirror), true);
        }
        String named = stored.map(StoreOwner::clusterId).orElse("");
        try {
            Optional<String> mirrored = MirrorReader.clusterId(mirror);
            // A transfer deletes meta/cluster, and a rebuilt cluster has a random ID.
            if (mirrored.equals(Optional.of(clusterId)) && isNearly(named, clusterId)) {
                return new OwnerObject(Optional.empty(), mirrored, true);
            }
            return new OwnerObject(
                    stored, mirrored, named.equals(clusterId) && isNearly(mirrored.orElse(""), clusterId));
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT || !named.equals(clusterId)) {
                throw e;
            }
            return new OwnerObject(stored, Optional.empty(), true);
        }
    }

    /** The objects have no checksum, but two random IDs do not differ in only one character. */
    static boolean isNearly(String storedId, String expectedId) {
        return storedId.length() == expectedId.length()
                && IntStream.range(0, storedId.length())
                                .filter(i -> storedId.charAt(i) != expectedId.charAt(i))
                                .count()
                        == 1;
    }

    /** Whether {@code meta/owner} exists and names the cluster. Does not block. */
    static CompletableFuture<Boolean> names(ObjectMirrorStore store, String clusterId) {
        String where = "Object " + StoreOwner.KEY + " in " + store.describe();
        return store.store()
                .stat(StoreOwner.KEY)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : store.read(StoreOwner.KEY)
                                .thenApply(bytes -> StoreOwner.decode(bytes, where)
                                        .clusterId()
                                        .equals(clusterId)));
    }

    /** The cluster that the store belongs to: a mirror counts where no owner is named. */
    public Optional<String> clusterId() {
        return stored.map(StoreOwner::clusterId).or(() -> mirrored);
    }

    /** Up to which id an operator accepted that objects are missing. */
    public long lossAcceptedTo() {
        return stored.map(StoreOwner::lossAcceptedTo).orElse(0L);
    }

    static Optional<StoreOwner> ownerOf(ObjectStore store) {
        List<ObjectStat> found = Waiting.on(
                        "the listing of " + StoreOwner.KEY, TIMEOUT, store.list(StoreOwner.KEY, "", 1))
                .objects();
        if (found.isEmpty() || !found.get(0).key().equals(StoreOwner.KEY)) {
            return Optional.empty();
        }
        String where = "Object " + StoreOwner.KEY + " in " + store.describe();
        if (found.get(0).sizeBytes() > StoreOwner.MAX_BYTES) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    where + " has " + found.get(0).sizeBytes()
                            + " bytes, which is too large for an owner object; restore the object");
        }
        ByteBuffer content = ByteBuffer.allocate((int) found.get(0).sizeBytes());
        if (content.hasRemaining()) {
            Waiting.on("the read of " + StoreOwner.KEY, TIMEOUT, store.read(StoreOwner.KEY, 0, content));
        }
        return Optional.of(StoreOwner.decode(content.array(), where));
    }

    String damagedKey() {
        return stored.isEmpty() ? StoreOwner.KEY : MirrorKeys.CLUSTER;
    }

    /** Replaces the damaged object, and returns its key. */
    String rewrite(ObjectStore store, StoreOwner owner) {
        String key = damagedKey();
        byte[] content = stored.isEmpty() ? owner.encode() : MirrorReader.clusterObject(owner.clusterId());
        Waiting.on("the write of " + key, TIMEOUT, store.put(key, List.of(ByteBuffer.wrap(content))));
        return key;
    }

    /** Sets the owner of an unowned store. Returns false if another process set it first. */
    static boolean claim(ObjectStore store, StoreOwner owner) {
        return Waiting.on(
                        "the claim of " + store.describe(),
                        TIMEOUT,
                        store.putIfAbsent(StoreOwner.KEY, List.of(ByteBuffer.wrap(owner.encode()))))
                == PutOutcome.CREATED;
    }

    /**
     * Sets the owner, replacing any previous one.
     *
     * @param dropsMirror whether to detach another cluster's metadata mirror so that the new owner can create its own; the mirror segments
     *     remain
     */
    public static void handOver(ObjectStore store, StoreOwner owner, boolean dropsMirror) {
        Waiting.on(
                "the write of the owner object in " + store.describe(),
                TIMEOUT,
                store.put(StoreOwner.KEY, List.of(ByteBuffer.wrap(owner.encode()))));
        if (dropsMirror) {
            Waiting.on(
                    "the deletion of " + MirrorKeys.CLUSTER,
                    TIMEOUT,
                    new ObjectMirrorStore(store).delete(List.of(MirrorKeys.CLUSTER)));
        }
    }
}
