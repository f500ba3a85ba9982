// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.registry;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of the schema registry: an ordered map of strings that the whole cluster shares. Each commit creates the next revision. Whatever
 * a view shows is already in the bucket. Thread-safe.
 */
public interface RegistryStore {
    int MAX_KEY_BYTES = 4 << 10;

    /** Of the keys and values of one commit, in UTF-8. */
    int MAX_COMMIT_BYTES = 4 << 20;

    /** The state as applied on this node, which may lag. It may read from the local disk. The caller closes it. */
    View view();

    /** Completes when new views contain every commit that completed, on any node, before this call. Concurrent calls share the work. */
    CompletableFuture<Void> catchUp();

    /**
     * Applies all changes or none, if the state is still at {@code revision}. Completes with true once new views on this node contain them,
     * or with false once new views have a later revision that another commit created. After a failure, the changes may still take effect.
     */
    CompletableFuture<Boolean> commit(long revision, List<Change> changes);

    /** One revision of the state. Not thread-safe. */
    interface View extends AutoCloseable {
        /** 0 before the first commit. */
        long revision();

        @Nullable
        String get(String key);

        /**
         * The first {@code limit} entries whose keys begin with {@code prefix} and follow {@code after}, in the order of their UTF-8 bytes.
         *
         * @param after a whole key, or empty
         */
        List<Entry> scan(String prefix, String after, int limit);

        @Override
        void close();
    }

    record Entry(String key, String value) {}

    /** @param value null removes the key */
    record Change(String key, @Nullable String value) {}
}
