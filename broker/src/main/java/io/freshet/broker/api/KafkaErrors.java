// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * Maps this project's error kinds to Kafka error codes for failed commands (topics, configurations), failed record writes and reads
 * (produce, fetch, offsets by timestamp), and failures of group and transaction coordinators. Kafka's exceptions keep their codes.
 *
 * <p>A transient failure to write or read records becomes NOT_LEADER_OR_FOLLOWER, the only code that clients of all versions retry for both
 * produce and fetch; librdkafka before 1.5, Sarama, brod and aiokafka do not retry KAFKA_STORAGE_ERROR. The client refreshes its metadata
 * and retries with the current leader. Producers interpret the code as "not written", so it must not be used for an append with an unknown
 * outcome. That case is REQUEST_TIMED_OUT, which consumers do not expect. Coordinators use NOT_COORDINATOR, the only code that all clients
 * retry for every coordinator request.
 */
public final class KafkaErrors {
    private KafkaErrors() {}

    private static final Set<ApiKeys> OF_RECORDS = EnumSet.of(
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE);

    private static final Set<ApiKeys> OF_COORDINATORS = EnumSet.of(
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private record Row(Errors command, Errors records, Errors coordinators) {
        /** Trouble that may pass: clients have to repeat what they asked. */
        static Row retriable(Errors command) {
            return new Row(command, Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_COORDINATOR);
        }

        static Row lasting(Errors command, Errors records) {
            return new Row(command, records, command);
        }

        Errors of(ApiKeys api) {
            return OF_RECORDS.contains(api) ? records : OF_COORDINATORS.contains(api) ? coordinators : command;
        }
    }

    private static Row row(ErrorKind kind) {
        return switch (kind) {
            case UNAVAILABLE -> Row.retriable(Errors.NOT_CONTROLLER);
            case THROTTLED -> Row.retriable(Errors.THROTTLING_QUOTA_EXCEEDED);
            case FENCED -> Row.retriable(Errors.BROKER_NOT_AVAILABLE);
            case INDETERMINATE -> Row.retriable(Errors.REQUEST_TIMED_OUT);
            case MISSING -> Row.retriable(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            case DENIED -> Row.retriable(Errors.CLUSTER_AUTHORIZATION_FAILED);
            case INVALID -> Row.lasting(Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
            case CORRUPT -> Row.lasting(Errors.KAFKA_STORAGE_ERROR, Errors.CORRUPT_MESSAGE);
            case INTERNAL -> Row.lasting(Errors.UNKNOWN_SERVER_ERROR, Errors.UNKNOWN_SERVER_ERROR);
        };
    }

    /** Whether the leaders of partitions serve the API. */
    public static boolean isOfRecords(ApiKeys api) {
        return OF_RECORDS.contains(api);
    }

    /** The code of a failed command, future wrappers taken off. */
    public static Errors codeOf(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return cause instanceof FreshetException known ? codeOf(known.kind()) : Errors.forException(cause);
    }

    /** The code of a command that failed with {@code kind}. */
    public static Errors codeOf(ErrorKind kind) {
        return row(kind).command();
    }

    /** The error code for a response of {@code api}, after removing future wrappers. */
    public static Errors codeOf(ApiKeys api, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause instanceof RejectedExecutionException) {
            return row(ErrorKind.INDETERMINATE).of(api); // the broker is shutting down
        }
        return cause instanceof FreshetException known ? row(known.kind()).of(api) : Errors.forException(cause);
    }

    /** The code for records that could not be written or read, future wrappers taken off. */
    public static Errors recordCodeOf(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause instanceof FreshetException known) {
            return row(known.kind()).records();
        }
        return Errors.forException(
                cause instanceof RecordValidationException invalid ? invalid.invalidException() : cause);
    }

    /** {@code error} as the exception that carries {@link #recordCodeOf}. */
    public static ApiException recordExceptionOf(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return cause instanceof ApiException known ? known : recordCodeOf(cause).exception(cause.getMessage());
    }

    /** An exception that Kafka's error responses understand: code of {@link #codeOf}, message of {@code error}. */
    public static Throwable exceptionOf(Throwable error) {
        return exceptionOf(codeOf(error), error);
    }

    /** The same for a response of {@code api}. */
    public static Throwable exceptionOf(ApiKeys api, Throwable error) {
        return exceptionOf(codeOf(api, error), error);
    }

    private static Throwable exceptionOf(Errors code, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause instanceof FreshetException known) {
            ApiException translated = code.exception(known.getMessage());
            translated.initCause(known);
            return translated;
        }
        return cause instanceof RejectedExecutionException && code != Errors.UNKNOWN_SERVER_ERROR
                ? code.exception("The broker is shutting down; retry")
                : cause;
    }

    /** The code and message for responses with one error per item. The message of an unexpected failure is hidden from clients. */
    public static ApiError apiErrorOf(Throwable error) {
        return ApiError.fromThrowable(exceptionOf(error));
    }
}
