// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Lets a feature hold produce requests, or have another cluster append their batches. Thread-safe; no method may block. */
public interface WriteRouter {
    /** Whether {@link #isHeld} may be true for some topic. Called for every request, so it must be cheap. */
    boolean isHolding();

    /** Whether {@link #adapt} may change some batch. Called for every request, so it must be cheap. */
    boolean isAdapting();

    /** May change the producer ID of the first batch in place, before anything else reads it. The batch is not validated yet. */
    void adapt(String topic, MemoryRecords records, RecordBatch first);

    /** Whether requests for the topic must wait. They keep their order, and are checked again after each change of the metadata. */
    boolean isHeld(String topic);

    /** Called once. The router runs {@code listener} whenever {@link #isHeld} may have changed for another reason. */
    void whenChanged(Runnable listener);

    /** Called for each request that starts to wait while {@link #isHolding} is true. */
    void onHeld();

    /**
     * Whether the batch goes to {@link #forward} instead of the local log.
     *
     * @throws org.apache.kafka.common.errors.ApiException to reject the batch
     */
    boolean isForwarded(String topic, RecordBatch batch);

    /** Completes the write's result eventually, unless it throws. */
    void forward(ForwardedWrite write);
}
