// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A store whose conditional puts fail while {@code rejection} gives a reason. */
final class RejectingStore extends ForwardingStore {
    private final Supplier<@Nullable FreshetException> rejection;

    RejectingStore(ObjectStore store, Supplier<@Nullable FreshetException> rejection) {
        super(store);
        this.rejection = rejection;
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        FreshetException reason = rejection.get();
        return reason == null ? super.putIfAbsent(key, body) : CompletableFuture.failedFuture(reason);
    }

    @Override
    public void close() {}
}
