// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A store whose conditional puts fail while {@code refusal} gives a reason. */
final class RefusingStore extends ForwardingStore {
    private final Supplier<@Nullable FreshetException> refusal;

    RefusingStore(ObjectStore store, Supplier<@Nullable FreshetException> refusal) {
        super(store);
        this.refusal = refusal;
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        FreshetException reason = refusal.get();
        return reason == null ? super.putIfAbsent(key, body) : CompletableFuture.failedFuture(reason);
    }

    @Override
    public void close() {}
}
