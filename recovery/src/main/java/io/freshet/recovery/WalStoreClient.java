// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.s3.StoreMarks;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A WAL store as a tool sees it. After its first failure it counts as unreachable and gets no further requests. Thread-safe. */
final class WalStoreClient implements AutoCloseable {
    private final String uri;
    private final @Nullable OpenStore store;
    private final String mark;
    private volatile @Nullable String failure;

    /** Opens the store and reads its mark. Blocks for {@code timeout} at most. */
    WalStoreClient(String uri, Duration timeout) {
        this.uri = uri;
        OpenStore opened = null;
        String found = "";
        try {
            opened = OpenStore.open(uri, timeout);
            found = opened.await(StoreMarks.read(opened.writable())).orElse("");
        } catch (FreshetException e) {
            failure = String.valueOf(e.getMessage());
        }
        this.store = opened;
        this.mark = found;
    }

    String uri() {
        return uri;
    }

    /** Empty if the store has none or is unreachable. */
    String mark() {
        return mark;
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
