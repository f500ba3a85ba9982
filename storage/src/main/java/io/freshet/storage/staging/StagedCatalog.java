// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.stream.StagedObject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The quorum's entries of staged objects, as this node has applied them. Thread-safe; never blocks. */
public interface StagedCatalog {
    /** Whether all nodes can serve staged objects. */
    boolean isEnabled();

    Optional<StagedObject> get(long objectId);

    /** In the order of their IDs. */
    List<StagedObject> all();

    /** Completes with whether the entry is {@code next} afterward, which this node has applied by then. Null stands for no entry. */
    CompletableFuture<Boolean> swap(long objectId, @Nullable StagedObject expected, @Nullable StagedObject next);

    /** Completes with those that are neither committed nor retired. */
    CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds);
}
