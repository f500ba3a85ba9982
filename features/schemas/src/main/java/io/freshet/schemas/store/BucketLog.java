// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The commits in the bucket, one object for each revision. Intact objects are never replaced or deleted. Thread-safe. */
final class BucketLog {
    private static final int KEYS_PER_PAGE = 1000;

    private final ObjectStore store;

    /** The commit that has a revision, and whether it is the proposed one. */
    record Winner(RegistryCommit commit, boolean isProposed) {}

    BucketLog(ObjectStore store) {
        this.store = store;
    }

    CompletableFuture<Winner> append(RegistryCommit proposed) {
        long revision = proposed.revision();
        return store.putIfAbsent(RegistryObjects.key(revision), List.of(RegistryObjects.encode(proposed)))
                .handle((outcome, error) -> {
                    if (error != null) {
                        return readBack(proposed, FreshetException.of(error));
                    }
                    return outcome == PutOutcome.CREATED
                            ? CompletableFuture.completedFuture(new Winner(proposed, true))
                            : read(revision).thenApply(other -> new Winner(other, false));
                })
                .thenCompose(winner -> winner);
    }

    /** If the object is absent, a delayed write may still create it; the next writer then applies it. */
    private CompletableFuture<Winner> readBack(RegistryCommit proposed, FreshetException failure) {
        if (failure.kind() != ErrorKind.INDETERMINATE) {
            return CompletableFuture.failedFuture(failure);
        }
        return find(proposed.revision()).handle((found, error) -> {
            if (error != null || found.isEmpty()) {
                throw new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "The object store " + store.describe()
                                + " did not confirm the change to the schema registry, which may still take effect; retry",
                        failure);
            }
            return new Winner(found.get(), found.get().equals(proposed));
        });
    }

    /** Reads an object that must exist. */
    CompletableFuture<RegistryCommit> read(long revision) {
        return find(revision)
                .thenApply(found -> found.orElseThrow(
                        () -> RegistryObjects.corrupt(revision, "is missing from " + store.describe())));
    }

    private CompletableFuture<Optional<RegistryCommit>> find(long revision) {
        return store.stat(RegistryObjects.key(revision))
                .thenCompose(stat -> stat.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : read(stat.get()).thenApply(Optional::of));
    }

    CompletableFuture<RegistryCommit> read(ObjectStat object) {
        long revision = RegistryObjects.revision(object.key());
        return RetryLoop.start(() -> {
            ByteBuffer bytes = ByteBuffer.allocate(RegistryObjects.checkedSize(revision, object.sizeBytes()));
            return store.read(object.key(), 0, bytes)
                    .thenApply(nothing -> RegistryObjects.decode(revision, bytes.flip()));
        });
    }

    /** The keys after {@code key}, which can include some that are not part of the log. */
    CompletableFuture<ListPage> listAfter(String key) {
        return store.list(RegistryObjects.PREFIX, key, KEYS_PER_PAGE);
    }
}
