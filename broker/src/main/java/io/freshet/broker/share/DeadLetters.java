// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;

/** Kafka's writer of dead-letter queues, made when the first record goes into one. */
final class DeadLetters implements ShareGroupDLQManager {
    private final Lazy<ShareGroupDLQManager> kafkas;

    DeadLetters(Supplier<ShareGroupDLQManager> maker) {
        this.kafkas = new Lazy<>(maker, ShareGroupDLQManager::stop);
    }

    @Override
    public CompletableFuture<Void> enqueue(ShareGroupDLQRecordParameter records) {
        try {
            return kafkas.get().enqueue(records);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void stop() {
        kafkas.close();
    }
}
