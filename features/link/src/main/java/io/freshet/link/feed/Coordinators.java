// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * The transaction coordinators of a source. No method blocks. The futures fail with a FreshetException, which is INVALID if the source is
 * too old. After any failure, the state of the transactional ID is unknown until it is recovered.
 */
interface Coordinators {
    /** @param isOpen whether a transaction is ongoing, so that ending it writes a marker */
    record Session(String transactionalId, long producerId, short producerEpoch, boolean isOpen) {
        Session withOpen(boolean open) {
            return new Session(transactionalId, producerId, producerEpoch, open);
        }
    }

    /** Adopts the ongoing transaction. If there is none, waits for the last one's marker and fences earlier requests. */
    CompletableFuture<Session> recover(String transactionalId);

    CompletableFuture<Session> begin(Session session, TopicPartition partition);

    /** The source writes the marker after it responds. */
    CompletableFuture<Session> end(Session session, boolean commits);
}
