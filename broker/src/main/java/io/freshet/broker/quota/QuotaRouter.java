// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Counts what this broker serves for another leader against the client's quotas on that leader. Thread-safe; must not block. */
public interface QuotaRouter {
    int LOCAL = -1;

    /**
     * The broker whose quotas apply to a partition, or {@link #LOCAL}.
     *
     * @param topicId zero if the request has only the topic's name
     */
    int ownerOf(String topic, Uuid topicId, int partition);

    /** Returns the throttle time in milliseconds. It completes within a second, and never fails. */
    CompletableFuture<Integer> record(int ownerId, Usage usage);
}
