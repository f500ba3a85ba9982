// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The mark of a WAL store: the cluster ID and a random ID, written once. A store that has lost its contents has lost its mark, and
 * never gets the same one again. So a store that holds a mark now has kept everything that was written to it under that mark.
 */
public final class StoreMarks {
    /** The first put creates the mark. The second one also succeeds if the store is emptied in between. */
    private static final int PUTS = 3;

    private StoreMarks() {}

    /** Empty if the store has no mark. */
    public static CompletableFuture<Optional<String>> read(ObjectStore store) {
        return TextObjects.read(store, ObjectKeys.WAL_STORE_MARK).thenApply(lines -> lines.map(found -> found.get(0)));
    }

    public static boolean belongsTo(String mark, String clusterId) {
        return mark.startsWith(clusterId + ":");
    }

    /**
     * The mark of the store, which is created if there is none.
     *
     * @return fails with INVALID if the store cannot be used for this cluster's WALs
     */
    public static CompletableFuture<String> claim(ObjectStore store, String clusterId, Randomness randomness) {
        return RetryLoop.start(() -> store.list("meta/", "", 1))
                .thenCompose(page -> {
                    if (!page.objects().isEmpty()) {
                        throw unusable(store, "it is the object store of a cluster");
                    }
                    return putUntilRejected(store, clusterId, randomness, PUTS);
                })
                .thenCompose(outcome -> {
                    if (outcome == PutOutcome.CREATED) {
                        throw unusable(store, "it does not enforce put-if-absent");
                    }
                    return read(store);
                })
                .thenApply(found -> requireOwn(store, found, clusterId));
    }

    private static CompletableFuture<PutOutcome> putUntilRejected(
            ObjectStore store, String clusterId, Randomness randomness, int puts) {
        return store.putIfAbsent(
                        ObjectKeys.WAL_STORE_MARK, TextObjects.encode(List.of(clusterId + ":" + randomness.nextUuid())))
                .thenCompose(outcome -> outcome == PutOutcome.CREATED && puts > 1
                        ? putUntilRejected(store, clusterId, randomness, puts - 1)
                        : CompletableFuture.completedFuture(outcome));
    }

    private static String requireOwn(ObjectStore store, Optional<String> found, String clusterId) {
        String mark = found.orElseThrow(() -> new FreshetException(
                ErrorKind.UNAVAILABLE, "The mark of " + store.describe() + " disappeared after it was written"));
        if (!belongsTo(mark, clusterId)) {
            throw unusable(
                    store, "it holds the WALs of cluster " + mark.substring(0, Math.max(0, mark.lastIndexOf(':'))));
        }
        return mark;
    }

    /** Fails with MISSING if the store does not have the expected mark. */
    static CompletableFuture<Void> verify(ObjectStore store, WalStore expected) {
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
