// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.offsets;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestTimeouts;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Serves DeleteRecords: moves log starts up, and responds when that is committed and mirrored. Safe for use by many threads. */
public final class DeleteRecordsHandler implements RequestHandler {
    private final LedPartitions<PartitionQueries> partitions;
    private final Permissions permissions;
    private final Function<String, LogConfig> topicConfigs;
    private final Supplier<CompletableFuture<Void>> mirrored;
    private final Scheduler scheduler;

    /**
     * @param mirrored completes when the metadata mirror contains what this node has applied
     * @param scheduler ends waits at the request's own time limit
     */
    public DeleteRecordsHandler(
            LedPartitions<PartitionQueries> partitions,
            Function<String, LogConfig> topicConfigs,
            Supplier<CompletableFuture<Void>> mirrored,
            Scheduler scheduler,
            Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
        this.topicConfigs = topicConfigs;
        this.mirrored = mirrored;
        this.scheduler = scheduler;
    }

    @Override
    public void handle(KafkaRequest request) {
        DeleteRecordsRequest body = (DeleteRecordsRequest) request.body();
        CompletableFuture<Void> expired = new CompletableFuture<>();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        Predicate<String> isDeletable = permissions.topics(request, AclOperation.DELETE);
        for (DeleteRecordsTopic topic : body.data().topics()) {
            DeleteRecordsTopicResult ofTopic = new DeleteRecordsTopicResult().setName(topic.name());
            for (DeleteRecordsPartition partition : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.name(), partition.partitionIndex());
                CompletableFuture<DeleteRecordsPartitionResult> result = withLimit(
                                isDeletable.test(topic.name()) ? delete(id, partition.offset()) : rejected(id), expired)
                        .handle((lowWatermark, failure) ->
                                failure == null ? done(id, lowWatermark) : failed(id, failure));
                pending.add(result.thenAccept(done -> add(ofTopic, done)));
            }
            response.topics().add(ofTopic);
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
        if (!all.isDone()) {
            Scheduler.Cancellable limit = scheduler.schedule(
                    RequestTimeouts.atLeast(body.data().timeoutMs()),
                    () -> expired.completeExceptionally(
                            new TimeoutException("Timed out waiting for the log start offset to advance; retry")));
            all.whenComplete((done, failure) -> limit.cancel());
        }
        AsyncResponses.whenDone(request, all, done -> new DeleteRecordsResponse(response));
    }

    private static CompletableFuture<Long> rejected(TopicPartition id) {
        return CompletableFuture.failedFuture(new TopicAuthorizationException(Set.of(id.topic())));
    }

    private static void add(DeleteRecordsTopicResult topic, DeleteRecordsPartitionResult result) {
        synchronized (topic) {
            topic.partitions().add(result);
        }
    }

    private static CompletableFuture<Long> withLimit(CompletableFuture<Long> result, CompletableFuture<Void> expired) {
        return result.isDone()
                ? result
                : result.applyToEither(expired.thenApply(never -> -1L), lowWatermark -> lowWatermark);
    }

    private static DeleteRecordsPartitionResult done(TopicPartition id, long lowWatermark) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(id.partition())
                .setLowWatermark(lowWatermark);
    }

    private static DeleteRecordsPartitionResult failed(TopicPartition id, Throwable failure) {
        return done(id, DeleteRecordsResponse.INVALID_LOW_WATERMARK)
                .setErrorCode(KafkaErrors.recordCodeOf(failure).code());
    }

    /** Moves one log start; the log start afterwards. */
    private CompletableFuture<Long> delete(TopicPartition id, long requestedOffset) {
        try {
            if (Topic.isInternal(id.topic())) {
                throw new InvalidTopicException("Records of internal topic " + id.topic() + " cannot be deleted");
            }
            PartitionQueries log = partitions.require(id, Uuid.ZERO_UUID, Optional.empty());
            LogConfig config = topicConfigs.apply(id.topic());
            if (config.compact && !config.delete) {
                throw new PolicyViolationException("The cleanup.policy of topic " + id.topic()
                        + " is 'compact'. Add 'delete' to it before deleting records.");
            }
            CompletableFuture<Long> start = log.deleteRecords(requestedOffset).thenApply(done -> log.logStartOffset());
            // A start that has already moved may not be mirrored either: this can be a retry, or follow retention.
            return start.thenCompose(lowWatermark -> mirrored.get().thenApply(done -> lowWatermark));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
