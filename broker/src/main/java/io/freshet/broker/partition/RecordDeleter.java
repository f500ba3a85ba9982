// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Lets a feature serve the authorized DeleteRecords requests of clients. Retention does not use it. It must not block. */
public interface RecordDeleter {
    /**
     * @param offset as in the request, so -1 means the high watermark
     * @param locally deletes up to an offset as without the feature
     */
    CompletableFuture<Void> delete(Partition log, long offset, LongFunction<CompletableFuture<Void>> locally);
}
