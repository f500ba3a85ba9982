// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.broker.produce.ForwardedWrite.Written;
import io.freshet.common.runtime.Clock;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Passes batches to a {@link WriteRouter}, and turns their results into responses. A batch is sent and acknowledged only while this
 * broker leads its partition, because the next leader does not know that it is in flight. Thread-safe.
 */
record ForwardedAppends(RejectedBatchOrder rejectedBatches, BooleanSupplier mayServe, Clock clock) {
    void forward(
            WriteRouter router,
            Partition log,
            MemoryRecords records,
            @Nullable ProducerBatch batch,
            long deadlineNanos,
            PendingProduce.Slot slot) {
        // Validation may change the batch in place, and the copy must outlive the request.
        ByteBuffer copy = ByteBuffer.allocate(records.sizeInBytes())
                .put(records.buffer().duplicate())
                .flip();
        log.validate(records);
        CompletableFuture<Written> result = new CompletableFuture<>();
        log.copy().forwards().begin();
        result.whenComplete((written, error) -> {
                    if (error != null) {
                        slot.failed(error);
                    } else {
                        acknowledge(log, batch, written, slot);
                    }
                })
                .whenComplete((written, error) -> log.copy().forwards().end());
        try {
            router.forward(new ForwardedWrite(
                    log,
                    MemoryRecords.readableRecords(copy),
                    () -> requireSendable(log, batch, deadlineNanos),
                    result));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private void requireSendable(Partition log, @Nullable ProducerBatch batch, long deadlineNanos) {
        if (!log.acceptsAppends() || !mayServe.getAsBoolean()) {
            throw new NotLeaderOrFollowerException(
                    "This broker no longer leads " + log.id().topicPartition() + "; refresh the metadata and retry");
        }
        if (clock.nanoTime() - deadlineNanos >= 0) {
            throw new TimeoutException("The request timed out before it could be forwarded; retry");
        }
        if (batch != null) {
            rejectedBatches.requireOrder(batch, log, clock.nanoTime());
        }
    }

    private void acknowledge(Partition log, @Nullable ProducerBatch batch, Written written, PendingProduce.Slot slot) {
        if (!log.copy().mayAcknowledgeForward() || !mayServe.getAsBoolean()) {
            slot.failed(new TimeoutException("This broker stopped leading "
                    + log.id().topicPartition() + " while it forwarded the batch, which may have been written"));
            return;
        }
        if (batch != null) {
            rejectedBatches.appended(batch, log);
        }
        log.sourceHas(written.endOffset());
        slot.appended(
                log,
                new Appended(
                        written.baseOffset(),
                        written.endOffset(),
                        written.logAppendTimeMs(),
                        written.logStartOffset(),
                        CompletableFuture.completedFuture(written.endOffset()),
                        false));
    }
}
