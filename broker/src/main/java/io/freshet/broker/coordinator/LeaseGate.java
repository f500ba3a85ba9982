// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the group, transaction and share coordinators from responding while another broker may have taken their place. Without the
 * lease, a response waits briefly for the lease or for a later check of a WAL's fence, and is then replaced by a retriable error.
 * Responses that report the end of a log wait for such a check too.
 *
 * <p>Requests still reach the coordinators, so heartbeats keep group members alive however long the quorum is unavailable. Writes are
 * rejected by {@link LogPartitionWriter}. Safe for use by many threads.
 */
public record LeaseGate(PartitionLogs partitions, RequestWaits waits, RequestHandler next) implements RequestHandler {
    /** Well below the shortest session timeout of a group (6 s), after which clients consider the coordinator dead. */
    static final long MAX_WAIT_MS = 2_000;

    @Override
    public void handle(KafkaRequest request) {
        boolean isGated = coordinatorTopic(request) != null || (reportsLogEnd(request) && partitions.isLeaseExtended());
        next.handle(isGated ? gated(request) : request);
    }

    private KafkaRequest gated(KafkaRequest request) {
        return new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                respondUnderLease(request, response);
            }
        };
    }

    private static boolean reportsLogEnd(KafkaRequest request) {
        ApiKeys api = request.header().apiKey();
        return api == ApiKeys.LIST_OFFSETS || api == ApiKeys.OFFSET_FOR_LEADER_EPOCH;
    }

    /** The internal topic of the coordinator that serves the request; null if none does. */
    public static @Nullable String coordinatorTopic(KafkaRequest request) {
        return switch (request.header().apiKey()) {
            case OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    DESCRIBE_GROUPS,
                    LIST_GROUPS,
                    DELETE_GROUPS,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE,
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_DESCRIBE,
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS -> Topic.GROUP_METADATA_TOPIC_NAME;
            case INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY -> Topic.SHARE_GROUP_STATE_TOPIC_NAME;
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN, DESCRIBE_TRANSACTIONS, LIST_TRANSACTIONS ->
                Topic.TRANSACTION_STATE_TOPIC_NAME;
            case INIT_PRODUCER_ID ->
                ((InitProducerIdRequest) request.body()).data().transactionalId() != null
                        ? Topic.TRANSACTION_STATE_TOPIC_NAME
                        : null;
            default -> null;
        };
    }

    /**
     * Completes with true as soon as it is certain that no other broker had taken over at the time of the call, or with false if that
     * takes too long or the lease ends.
     *
     * @param topic the coordinator's internal topic; null if the caller has checked its partitions itself
     */
    public static CompletableFuture<Boolean> awaitLease(
            PartitionLogs partitions, RequestWaits waits, @Nullable String topic) {
        if (partitions.mayServe()) {
            return CompletableFuture.completedFuture(true);
        }
        AtomicBoolean isConfirmed = new AtomicBoolean();
        Cancellable confirming = partitions.whenServing(() -> {
            isConfirmed.set(true);
            waits.wake();
        });
        BooleanSupplier mayRespond = () -> isConfirmed.get() && (topic == null || partitions.mayCoordinate(topic));
        return waits.during(() -> !partitions.hasLeaseEnded() && !mayRespond.getAsBoolean(), MAX_WAIT_MS)
                .thenApply(ended -> {
                    confirming.cancel();
                    return !partitions.hasLeaseEnded() && mayRespond.getAsBoolean();
                });
    }

    private void respondUnderLease(KafkaRequest request, AbstractResponse response) {
        if (partitions.mayServe()) {
            request.respond(response);
            return;
        }
        String topic = coordinatorTopic(request);
        awaitLease(partitions, waits, topic).thenAccept(isConfirmed -> {
            if (isConfirmed) {
                request.respond(response);
            } else if (topic == null) {
                AsyncResponses.fail(request, Errors.NOT_LEADER_OR_FOLLOWER.exception());
            } else {
                AsyncResponses.fail(
                        request,
                        errorFor(request.header().apiKey())
                                .exception(
                                        "This broker has lost contact with the controller and may no longer be the coordinator; retry"));
            }
        });
    }

    /** The admin client does not retry ListTransactions after COORDINATOR_NOT_AVAILABLE. */
    private static Errors errorFor(ApiKeys api) {
        return api == ApiKeys.LIST_TRANSACTIONS
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                : Errors.COORDINATOR_NOT_AVAILABLE;
    }
}
