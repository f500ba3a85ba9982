// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Lets a feature decide where a share group continues when a partition's leader loads its state. It must not block. */
@FunctionalInterface
public interface ShareStarts {
    ShareStarts STORED = (group, topicId, partition, storedOffset) -> CompletableFuture.completedFuture(storedOffset);

    /**
     * Consumers retry if the result fails.
     *
     * @param storedOffset -1 if the group has none; returning that applies {@code share.auto.offset.reset}
     */
    CompletableFuture<Long> startOffset(String group, Uuid topicId, int partition, long storedOffset);
}
