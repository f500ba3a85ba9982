// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.TextObjects;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The mark and the owner of a WAL store.
 *
 * <p>The mark is the cluster ID and a random ID, written once. A store that has lost its contents has lost its mark, and never gets the
 * same one again. So a store that holds a mark now has kept everything that was written to it under that mark.
 *
 * <p>The owner object binds the store to the object store of one cluster. It is a separate object, so that it can be added to a store that
 * version 0.3.0 has marked without rewriting the mark.
 */
public final class StoreMarks {
    /** The first put creates the owner object. The second one also succeeds if the store is emptied in between. */
    private static final int PUTS = 3;

    private static final int LISTED_KEYS = 10;

    private StoreMarks() {}

    /** Empty if the store has no mark. */
    public static CompletableFuture<Optional<String>> read(ObjectStore store) {
        return firstLine(store, ObjectKeys.WAL_STORE_MARK);
    }

    /** The {@link WalStoreOwner#name(String, java.util.UUID) name} of the store's owner; empty if it has no owner object. */
    public static CompletableFuture<Optional<String>> readOwner(ObjectStore store) {
        return firstLine(store, ObjectKeys.WAL_STORE_OWNER);
    }

    private static CompletableFuture<Optional<String>> firstLine(ObjectStore store, String key) {
        return TextObjects.read(store, key).thenApply(lines -> lines.map(found -> found.get(0)));
    }

    /** Necessary for ownership, but not sufficient: see {@link #isOwnedBy}. */
    public static boolean hasClusterId(String mark, String clusterId) {
        return mark.startsWith(clusterId + ":");
    }

    /** Whether the store has a mark of this cluster, and not only of one with the same ID. */
    public static CompletableFuture<Boolean> isOwnedBy(ObjectStore store, WalStoreOwner owner) {
        return read(store).thenCompose(mark -> {
            if (mark.isEmpty() || !hasClusterId(mark.get(), owner.clusterId())) {
                return CompletableFuture.completedFuture(false);
            }
            return owner.hasUsedMark(mark.get()) ? CompletableFuture.completedFuture(true) : isBoundTo(store, owner);
        });
    }

    private static CompletableFuture<Boolean> isBoundTo(ObjectStore store, WalStoreOwner owner) {
        return readOwner(store).thenApply(Optional.of(owner.name())::equals);
    }

    /**
     * The mark of the store, which is created if there is none. Nothing is written to the store of another cluster.
     *
     * @return fails with INVALID if the store cannot be used for this cluster's WALs
     */
    public static CompletableFuture<String> claim(
            ObjectStore store, String uri, WalStoreOwner owner, Randomness randomness) {
        return RetryLoop.start(() -> store.list("meta/", "", 1))
                .thenCompose(page -> {
                    if (!page.objects().isEmpty()) {
                        throw unusable(store, "it is the object store of a cluster");
                    }
                    return read(store);
                })
                .thenCompose(mark -> requireAvailable(store, uri, owner, mark)
                        .thenCompose(done -> bind(store, owner, PUTS))
                        .thenCompose(done -> mark.isPresent()
                                ? CompletableFuture.completedFuture(PutOutcome.ALREADY_EXISTS)
                                : store.putIfAbsent(
                                        ObjectKeys.WAL_STORE_MARK,
                                        TextObjects.encode(List.of(owner.clusterId() + ":" + randomness.nextUuid())))))
                .thenCompose(outcome -> read(store))
                .thenApply(found -> requireClusterId(store, found.orElseThrow(() -> emptied(store)), owner));
    }

    /** A store with a mark that the cluster has used follows it to a new object store, as after {@code freshet storage claim}. */
    private static CompletableFuture<Void> requireAvailable(
            ObjectStore store, String uri, WalStoreOwner owner, Optional<String> mark) {
        mark.ifPresent(found -> requireClusterId(store, found, owner));
        boolean isUsedMark = mark.filter(owner::hasUsedMark).isPresent();
        return readOwner(store).thenCompose(name -> {
            if (name.isEmpty()) {
                boolean isKnown =
                        isUsedMark || owner.hasUsedUri(uri) || (mark.isEmpty() && owner.mayHaveWithdrawn(uri));
                return isKnown ? CompletableFuture.completedFuture(null) : requireNoSlots(store, owner);
            }
            if (isUsedMark && !name.get().equals(owner.name())) {
                return store.put(ObjectKeys.WAL_STORE_OWNER, TextObjects.encode(List.of(owner.name())));
            }
            requireOwner(store, name.get(), owner);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Reads the owner again after the listing, because another broker of this cluster may have begun to use the store. */
    private static CompletableFuture<Void> requireNoSlots(ObjectStore store, WalStoreOwner owner) {
        return store.list(ObjectKeys.WAL_PREFIX, "", LISTED_KEYS).thenCompose(page -> {
            Optional<String> slot = page.objects().stream()
                    .map(ObjectStat::key)
                    .filter(key -> ObjectKeys.slot(key).isPresent())
                    .findFirst();
            if (slot.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            return isBoundTo(store, owner).thenAccept(isBound -> {
                if (!isBound) {
                    throw unusable(
                            store,
                            "it holds WALs that this cluster does not know (" + slot.get()
                                    + "), such as those of an earlier cluster with the same ID");
                }
            });
        });
    }

    /** Also tests put-if-absent. A store that ignores the condition would replace a mark, whereas the owner object stays the same. */
    private static CompletableFuture<Void> bind(ObjectStore store, WalStoreOwner owner, int puts) {
        return store.putIfAbsent(ObjectKeys.WAL_STORE_OWNER, TextObjects.encode(List.of(owner.name())))
                .thenCompose(outcome -> {
                    if (outcome == PutOutcome.ALREADY_EXISTS) {
                        return readOwner(store)
                                .thenAccept(name -> requireOwner(store, name.orElseThrow(() -> emptied(store)), owner));
                    }
                    if (puts == 1) {
                        throw unusable(store, "it does not enforce put-if-absent");
                    }
                    return bind(store, owner, puts - 1);
                });
    }

    private static void requireOwner(ObjectStore store, String name, WalStoreOwner owner) {
        if (!name.equals(owner.name())) {
            throw unusable(
                    store,
                    "it holds the WALs of another cluster, which has or had another storage.uri ("
                            + ObjectKeys.WAL_STORE_OWNER + " has the cluster ID and object store ID '" + name
                            + "' instead of '" + owner.name() + "')");
        }
    }

    private static String requireClusterId(ObjectStore store, String mark, WalStoreOwner owner) {
        if (!hasClusterId(mark, owner.clusterId())) {
            throw unusable(
                    store, "it holds the WALs of cluster " + mark.substring(0, Math.max(0, mark.lastIndexOf(':'))));
        }
        return mark;
    }

    private static FreshetException emptied(ObjectStore store) {
        return new FreshetException(ErrorKind.UNAVAILABLE, store.describe() + " was emptied while it was claimed");
    }

    /** Fails with MISSING if the store does not have the expected mark. */
    public static CompletableFuture<Void> verify(ObjectStore store, WalStore expected) {
        return read(store).thenAccept(found -> {
            if (!found.equals(Optional.of(expected.mark()))) {
                throw new FreshetException(
                        ErrorKind.MISSING,
                        "The store has lost its contents or is a different store: its object '"
                                + ObjectKeys.WAL_STORE_MARK + (found.isEmpty() ? "' is missing" : "' has changed"));
            }
        });
    }

    static FreshetException unusable(ObjectStore store, String reason) {
        return new FreshetException(
                ErrorKind.INVALID,
                store.describe() + " cannot be used as a WAL store because " + reason
                        + ". Configure a separate, empty bucket or prefix that supports conditional writes");
    }
}
