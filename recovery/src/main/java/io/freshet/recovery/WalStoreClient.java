// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalStore;
import io.freshet.server.admission.OwnerObject;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.express.WalStoreOwner;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A WAL store as a tool sees it. After its first failure it counts as unreachable and gets no further requests. Thread-safe. */
final class WalStoreClient implements AutoCloseable {
    private final String uri;
    private final @Nullable OpenStore store;
    private final String mark;
    private final String owner;
    private volatile @Nullable String failure;

    /** Opens the store and reads its mark and its owner. Each request blocks for {@code timeout} at most. */
    WalStoreClient(String uri, Duration timeout) {
        this.uri = uri;
        OpenStore opened = null;
        String found = "";
        String foundOwner = "";
        try {
            if (WalStore.isReplica(uri)) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "only brokers read replicas");
            }
            opened = OpenStore.open(uri, timeout);
            found = opened.await(StoreMarks.read(opened.writable())).orElse("");
            foundOwner = opened.await(StoreMarks.readOwner(opened.writable())).orElse("");
        } catch (FreshetException e) {
            failure = String.valueOf(e.getMessage());
        }
        this.store = opened;
        this.mark = found;
        this.owner = foundOwner;
    }

    String uri() {
        return uri;
    }

    /** Empty if the store has none or is unreachable. */
    String mark() {
        return mark;
    }

    /** Whether the store belongs to another cluster than the one with this ID and this object store, as far as both record an owner. */
    boolean isForeign(String clusterId, OpenStore main) {
        if (!mark.isEmpty() && !StoreMarks.hasClusterId(mark, clusterId)) {
            return true;
        }
        return !owner.isEmpty()
                && OwnerObject.read(main.writable())
                        .stored()
                        .filter(stored -> !owner.equals(
                                WalStoreOwner.name(clusterId, stored.mark().storeId())))
                        .isPresent();
    }

    /** Why the store is unreachable. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Empty if the store is unreachable, or if an object was deleted while it was read. */
    <T> Optional<T> request(Function<OpenStore, T> request) {
        if (store == null || failure != null) {
            return Optional.empty();
        }
        try {
            return Optional.of(request.apply(store));
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            if (e.kind() != ErrorKind.MISSING) {
                failure = String.valueOf(e.getMessage());
            }
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
