// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.LeaderHints;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.FreshetException;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A produce request in progress. Only the request's event loop creates slots. Each slot is filled once, by the thread that completes its
 * append. When the last slot is filled, the event loop builds and sends the response.
 */
final class PendingProduce {
    private static final Logger LOG = LoggerFactory.getLogger(PendingProduce.class);
    private static final short LEADER_HINTS_VERSION = 10;

    /** Errors whose responses omit the log start offset, as in Kafka. */
    private static final Set<Errors> WITHOUT_LOG_START = EnumSet.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.MESSAGE_TOO_LARGE,
            Errors.RECORD_LIST_TOO_LARGE,
            Errors.CORRUPT_MESSAGE,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.REQUEST_TIMED_OUT);

    private final KafkaRequest request;
    private final AppendTargets partitions;
    private final RequestWaits waits;
    private final ProduceResponseData response = new ProduceResponseData();
    private final List<Slot> slots;
    private final WaitingProducers.Request waiting;
    /** One for each slot that is not filled yet, and one until {@link #seal}. */
    private final AtomicInteger open = new AtomicInteger(1);

    private final AtomicBoolean responded = new AtomicBoolean();
    /** For a request without a response, completes when its records are readable. */
    private final CompletableFuture<Void> effect = new CompletableFuture<>();

    private final boolean isSilent;
    private volatile long deadlineNanos = Long.MAX_VALUE;

    PendingProduce(
            KafkaRequest request,
            ProduceRequestData data,
            AppendTargets partitions,
            RequestWaits waits,
            WaitingProducers.Request waiting) {
        this.request = request;
        this.partitions = partitions;
        this.waits = waits;
        this.waiting = waiting;
        this.isSilent = data.acks() == 0;
        this.slots = new ArrayList<>(data.topicData().size());
    }

    /**
     * Creates the place in the response for one partition.
     *
     * @param onFailure receives the partition's error, if there is one, before the response is sent
     */
    Slot slot(TopicProduceData topic, int partition, Consumer<Errors> onFailure) {
        TopicProduceResponse ofTopic = response.responses().find(topic.name(), topic.topicId());
        if (ofTopic == null) {
            ofTopic = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
            response.responses().add(ofTopic);
        }
        PartitionProduceResponse place = new PartitionProduceResponse().setIndex(partition);
        ofTopic.partitionResponses().add(place);
        open.incrementAndGet();
        Slot slot = new Slot(place, onFailure);
        slots.add(slot);
        return slot;
    }

    /** Called after all slots are created. Returns whether the response is complete; if not, {@code deadline} bounds the wait. */
    boolean seal(long deadline) {
        deadlineNanos = deadline;
        waiting.signal(request);
        filled();
        return responded.get();
    }

    WaitingProducers.Request waiting() {
        return waiting;
    }

    boolean hasResponse() {
        return responded.get();
    }

    /** Fails the remaining open slots with REQUEST_TIMED_OUT if the deadline has passed. */
    boolean expireAt(long nowNanos) {
        if (nowNanos - deadlineNanos < 0) {
            return false;
        }
        for (Slot slot : slots) {
            slot.failed(new TimeoutException("The append did not become durable within the request timeout"));
        }
        return true;
    }

    /** Replaces {@link #seal} for acks=0. No response is sent, and a failure closes the connection, as in Kafka. */
    void finishWithoutResponse() {
        for (Slot slot : slots) {
            Throwable failure = slot.failure;
            if (failure != null) {
                request.disconnect("a produce request with acks=0 failed: " + failure);
                return;
            }
        }
        request.respondNothing(effect);
        filled();
    }

    private void filled() {
        if (open.decrementAndGet() == 0 && responded.compareAndSet(false, true)) {
            waiting.responded();
            request.runOnEventLoop(isSilent ? this::settle : this::respond);
        }
    }

    private void respond() {
        if (request.header().apiVersion() >= LEADER_HINTS_VERSION) {
            addLeaderHints();
        }
        request.respond(new ProduceResponse(response));
    }

    private void settle() {
        for (Slot slot : slots) {
            Throwable failure = slot.failure;
            if (failure != null) {
                effect.completeExceptionally(failure);
                return;
            }
        }
        effect.complete(null);
    }

    private void addLeaderHints() {
        for (Slot slot : slots) {
            TopicPartition partition = slot.partition;
            if (partition != null && slot.place.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) {
                addLeaderHint(partition, slot.place);
            }
        }
    }

    private void addLeaderHint(TopicPartition partition, PartitionProduceResponse place) {
        Map<Integer, Node> address = new HashMap<>();
        PartitionRegistration leader =
                new LeaderHints(partitions.led().image()).leaderOf(partition, request.listenerName(), address);
        if (leader == null) {
            return;
        }
        place.setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(leader.leader).setLeaderEpoch(leader.leaderEpoch));
        for (Node node : address.values()) {
            if (response.nodeEndpoints().find(node.id()) == null) {
                response.nodeEndpoints()
                        .add(new ProduceResponseData.NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack()));
            }
        }
    }

    /** One partition's part of the response. */
    final class Slot {
        private final PartitionProduceResponse place;
        private final Consumer<Errors> onFailure;
        private final AtomicBoolean done = new AtomicBoolean();
        private @Nullable TopicPartition partition;
        private @Nullable TopicTraffic traffic;
        private long logStartOffset = ProduceResponse.INVALID_OFFSET;
        private volatile @Nullable Throwable failure;

        Slot(PartitionProduceResponse place, Consumer<Errors> onFailure) {
            this.onFailure = onFailure;
            this.place = place;
        }

        void resolved(TopicPartition target) {
            partition = target;
        }

        /** This broker leads the partition: what becomes of the request counts for its topic. */
        void found(TopicTraffic topic) {
            traffic = topic;
            topic.produceRequested();
        }

        /** Any rejection after this call comes from the log itself. */
        void appending(long startOffset) {
            logStartOffset = startOffset;
        }

        void appended(PartitionLog log, Appended appended) {
            appended.durable().whenComplete((end, error) -> {
                if (error != null) {
                    failed(FreshetException.unwrap(error));
                } else if (partitions.awaitsLease(log)) {
                    // After an error, a producer without idempotence would write the records twice.
                    waits.during(() -> partitions.awaitsLease(log), RequestWaits.MAX_WAIT_MS)
                            .thenRun(() -> acknowledge(log, appended));
                } else {
                    acknowledge(log, appended);
                }
            });
        }

        private void acknowledge(PartitionLog log, Appended appended) {
            if (!partitions.led().mayServe(log)) {
                // Clients take NOT_LEADER_OR_FOLLOWER for a rejection, and resend even if retries are disabled.
                failed(new TimeoutException("The records were written to " + partition
                        + ", but this broker has lost contact with the controller and may no longer be the leader"));
            } else if (done.compareAndSet(false, true)) {
                place.setBaseOffset(appended.baseOffset())
                        .setLogAppendTimeMs(appended.logAppendTimeMs())
                        .setLogStartOffset(appended.logStartOffset());
                filled();
            }
        }

        void failed(Throwable error) {
            if (!done.compareAndSet(false, true)) {
                return;
            }
            failure = error;
            Errors code = KafkaErrors.recordCodeOf(error);
            onFailure.accept(code);
            if (partition != null) {
                request.watch().failed(partition, error);
            }
            if (code == Errors.UNKNOWN_SERVER_ERROR) {
                LOG.error("Unexpected error while appending to {}", partition, error);
            }
            TopicTraffic topic = traffic;
            if (topic != null) {
                topic.produceFailed(code);
            }
            place.setErrorCode(code.code())
                    .setBaseOffset(ProduceResponse.INVALID_OFFSET)
                    .setLogAppendTimeMs(-1)
                    .setLogStartOffset(
                            WITHOUT_LOG_START.contains(code) ? ProduceResponse.INVALID_OFFSET : logStartOffset);
            if (error instanceof RecordValidationException invalid) {
                ApiException cause = invalid.invalidException();
                place.setErrorMessage(cause.getMessage());
                place.setRecordErrors(invalid.recordErrors().stream()
                        .map(record -> new BatchIndexAndErrorMessage()
                                .setBatchIndex(record.batchIndex)
                                .setBatchIndexErrorMessage(record.message))
                        .toList());
            } else if (error instanceof ApiException) {
                place.setErrorMessage(error.getMessage());
            }
            filled();
        }
    }
}
