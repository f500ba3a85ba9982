// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.produce.ForwardedWrite.Written;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Objects;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.BatchMetadata;

/**
 * The result of forwarding a batch, as it is returned to the producer. The source's result for the batch is passed on. Errors of the link,
 * such as a missing ACL or topic at the source, do not apply to this cluster. They become NOT_ENOUGH_REPLICAS, which all producers retry
 * and which means that nothing was written.
 */
sealed interface Outcome {
    record Accepted(Written written) implements Outcome {}

    /** @param mayBeWritten whether the batch is in the source's log, or may still get there */
    record Failed(ApiException error, boolean mayBeWritten) implements Outcome {
        /** Whether the link or the source is at fault, as opposed to the batch or a change of leaders. */
        boolean isProblem() {
            return error instanceof NotEnoughReplicasException || error instanceof TimeoutException;
        }
    }

    static Outcome of(PartitionProduceResponse response, MemoryRecords records) {
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE) {
            RecordBatch batch = records.batches().iterator().next();
            long endOffset = response.baseOffset() + batch.nextOffset() - batch.baseOffset();
            return new Accepted(new Written(
                    response.baseOffset(), endOffset, response.logAppendTimeMs(), response.logStartOffset()));
        }
        String message = "The source cluster of this linked topic returned " + error + ": "
                + Objects.requireNonNullElse(response.errorMessage(), error.message());
        return switch (error) {
            case MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    CORRUPT_MESSAGE,
                    INVALID_RECORD,
                    INVALID_TIMESTAMP,
                    POLICY_VIOLATION,
                    UNSUPPORTED_COMPRESSION_TYPE,
                    UNSUPPORTED_FOR_MESSAGE_FORMAT,
                    OUT_OF_ORDER_SEQUENCE_NUMBER,
                    DUPLICATE_SEQUENCE_NUMBER,
                    INVALID_PRODUCER_EPOCH,
                    UNKNOWN_PRODUCER_ID,
                    NOT_ENOUGH_REPLICAS -> new Failed(error.exception(message), false);
            case TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
                notWritten(message + " Grant the link's user Write on the topic there.");
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, INVALID_TOPIC_EXCEPTION, LEADER_NOT_AVAILABLE ->
                notWritten(message);
            // Kafka also returns these if it fails after the append, while it waits for the replicas.
            case NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS_AFTER_APPEND -> new Failed(error.exception(message), true);
            default -> new Failed(new TimeoutException(message), true);
        };
    }

    /** For a retry of a batch that the local log has. */
    static Outcome duplicate(BatchMetadata known, Partition log) {
        long timeMs = log.config().messageTimestampType == TimestampType.LOG_APPEND_TIME ? known.timestamp() : -1;
        return new Accepted(new Written(known.firstOffset(), known.lastOffset() + 1, timeMs, log.logStartOffset()));
    }

    /** For a failure of the channel to the source. */
    static Outcome of(Throwable error, boolean wasSubmitted) {
        FreshetException failure = FreshetException.of(error);
        boolean isUnknown = failure.kind() == ErrorKind.INDETERMINATE || failure.kind() == ErrorKind.INTERNAL;
        String message =
                "Failed to forward the batch to the source cluster of this linked topic: " + failure.getMessage();
        return wasSubmitted && isUnknown ? new Failed(new TimeoutException(message), true) : notWritten(message);
    }

    static Failed notWritten(String message) {
        return new Failed(new NotEnoughReplicasException(message), false);
    }
}
