// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.offsets;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.IsolationLevels;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.offsets.TimestampSearch.Found;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Handles ListOffsets for timestamps and Kafka's special values. Clients see a single tier, so queries about tiers return the same results
 * as for a topic without tiered storage. Thread-safe.
 */
public final class ListOffsetsHandler implements RequestHandler {
    /** The request version that brought each special time. */
    private static final Map<Long, Integer> MIN_VERSION_OF_SPECIAL_TIME = Map.of(
            ListOffsetsRequest.EARLIEST_TIMESTAMP, 1,
            ListOffsetsRequest.LATEST_TIMESTAMP, 1,
            ListOffsetsRequest.MAX_TIMESTAMP, 7,
            ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8,
            ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9,
            ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11);

    private static final int FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE = 5;

    private static final Found NOTHING = new Found(
            ListOffsetsResponse.UNKNOWN_TIMESTAMP,
            ListOffsetsResponse.UNKNOWN_OFFSET,
            ListOffsetsResponse.UNKNOWN_EPOCH);

    private final LedPartitions<PartitionQueries> partitions;
    private final Permissions permissions;

    public ListOffsetsHandler(LedPartitions<PartitionQueries> partitions, Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        ListOffsetsRequest body = (ListOffsetsRequest) request.body();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        List<ListOffsetsTopicResponse> responses = new ArrayList<>();
        Predicate<String> isVisible = permissions.topics(request, AclOperation.DESCRIBE);
        for (ListOffsetsTopic topic : body.topics()) {
            List<ListOffsetsPartitionResponse> ofTopic = new ArrayList<>();
            for (ListOffsetsPartition partition : topic.partitions()) {
                ListOffsetsPartitionResponse response =
                        new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
                ofTopic.add(response);
                TopicPartition id = new TopicPartition(topic.name(), partition.partitionIndex());
                pending.add((isVisible.test(topic.name()) ? find(body, id, partition) : hidden(id))
                        .handle((found, failure) -> {
                            if (failure != null) {
                                request.watch().failed(id, failure);
                            }
                            fill(response, found, failure, body.version());
                            return null;
                        }));
            }
            responses.add(new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(ofTopic));
        }
        AsyncResponses.whenDone(
                request,
                CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new)),
                done -> new ListOffsetsResponse(new ListOffsetsResponseData().setTopics(responses)));
    }

    private static void fill(ListOffsetsPartitionResponse response, Found found, Throwable failure, short version) {
        Found reported = failure == null ? found : NOTHING;
        response.setErrorCode(
                        failure == null
                                ? Errors.NONE.code()
                                : KafkaErrors.recordCodeOf(failure).code())
                .setTimestamp(reported.timestampMs())
                .setOffset(reported.offset());
        if (version >= 4) {
            response.setLeaderEpoch(reported.leaderEpoch());
        }
    }

    private CompletableFuture<Found> find(ListOffsetsRequest body, TopicPartition id, ListOffsetsPartition wanted) {
        try {
            if (body.duplicatePartitions().contains(id)) {
                throw Errors.INVALID_REQUEST.exception(id + " appears more than once in the request");
            }
            if (isUnsupported(wanted.timestamp(), body.version())) {
                throw Errors.UNSUPPORTED_VERSION.exception("Timestamp " + wanted.timestamp()
                        + " is not supported in ListOffsets version " + body.version());
            }
            Optional<Integer> epoch = wanted.currentLeaderEpoch() == ListOffsetsResponse.UNKNOWN_EPOCH
                    ? Optional.empty()
                    : Optional.of(wanted.currentLeaderEpoch());
            long time = wanted.timestamp();
            PartitionQueries log = time == ListOffsetsRequest.EARLIEST_TIMESTAMP
                    ? partitions.requirePrefix(id, Uuid.ZERO_UUID, epoch)
                    : partitions.require(id, Uuid.ZERO_UUID, epoch);
            return log.sourceEnd() == null || body.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID
                    ? find(log, time, body)
                    : find(log, time, body).thenCompose(inCopy -> orAtSource(log, time, body, inCopy));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Applications restore their state up to an end offset, so that of a copy must include what the source has acknowledged. */
    private static CompletableFuture<Found> orAtSource(
            PartitionQueries log, long time, ListOffsetsRequest body, Found inCopy) {
        boolean dependsOnEnd = time >= 0
                ? inCopy.offset() < 0
                : time == ListOffsetsRequest.LATEST_TIMESTAMP || time == ListOffsetsRequest.MAX_TIMESTAMP;
        if (!dependsOnEnd) {
            return CompletableFuture.completedFuture(inCopy);
        }
        return log.sourceLookup().find(log.id(), time, body.isolationLevel()).handle((atSource, error) -> {
            if (error != null) {
                throw (body.version() >= FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE
                                ? Errors.OFFSET_NOT_AVAILABLE
                                : Errors.LEADER_NOT_AVAILABLE)
                        .exception();
            }
            // With a leader epoch, a consumer would take the shorter copy for a truncated log.
            return atSource.offset() > inCopy.offset()
                    ? new Found(atSource.timestampMs(), atSource.offset(), ListOffsetsResponse.UNKNOWN_EPOCH)
                    : inCopy;
        });
    }

    private static CompletableFuture<Found> hidden(TopicPartition id) {
        return CompletableFuture.failedFuture(new TopicAuthorizationException(Set.of(id.topic())));
    }

    private static boolean isUnsupported(long time, short version) {
        return time < 0 && version < MIN_VERSION_OF_SPECIAL_TIME.getOrDefault(time, Integer.MAX_VALUE);
    }

    private static CompletableFuture<Found> find(PartitionQueries log, long time, ListOffsetsRequest body) {
        long endOffset = visibleEnd(log, body);
        if (time == ListOffsetsRequest.EARLIEST_TIMESTAMP || time == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            long startOffset = log.logStartOffset();
            int epoch = log.epochAt(startOffset).orElse(ListOffsetsResponse.UNKNOWN_EPOCH);
            return CompletableFuture.completedFuture(
                    new Found(ListOffsetsResponse.UNKNOWN_TIMESTAMP, startOffset, epoch));
        }
        if (time == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return CompletableFuture.completedFuture(
                    new Found(ListOffsetsResponse.UNKNOWN_TIMESTAMP, endOffset, log.leaderEpoch()));
        }
        if (time == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP
                || time == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        CompletableFuture<Optional<Found>> found = time == ListOffsetsRequest.MAX_TIMESTAMP
                ? TimestampSearch.newest(log, endOffset)
                : TimestampSearch.firstAtOrAfter(log, time, endOffset);
        return found.thenApply(
                place -> place.filter(it -> it.offset() < endOffset).orElse(NOTHING));
    }

    /** Consumers see only offsets that they may already read; other callers see the log end. */
    private static long visibleEnd(PartitionQueries log, ListOffsetsRequest body) {
        if (body.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID) {
            return log.logEndOffset();
        }
        return IsolationLevels.isReadCommitted(body.data().isolationLevel())
                ? log.lastStableOffset()
                : log.highWatermark();
    }
}
