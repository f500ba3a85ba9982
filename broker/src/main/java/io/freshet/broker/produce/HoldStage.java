// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;

/** Holds requests while a WAL is full, a partition moves, the lease is late, or the {@link WriteRouter} holds a topic. Thread-safe. */
final class HoldStage {
    private static final long POLL_MS = 5;

    private final AppendTargets partitions;
    private final Scheduler scheduler;
    private final AppendStage next;
    private final HeldRequests<VerifiedRequest> held;

    // Changed under this object's lock.
    private boolean isOverloaded;
    private boolean isMoving;
    private volatile boolean isPolling;

    HoldStage(AppendTargets partitions, Scheduler scheduler, AppendStage next) {
        this.partitions = partitions;
        this.scheduler = scheduler;
        this.next = next;
        this.held = new HeldRequests<>(
                scheduler, call -> call.request().connectionId(), HoldStage::sender, this::mustWait, next::handle);
    }

    /** With acks=0, kafka-go sends the records of a partition on any of its connections, without waiting for the earlier ones. */
    private static String sender(VerifiedRequest call) {
        KafkaRequest request = call.request();
        return call.body().acks() == 0
                ? request.clientAddress() + " " + request.header().clientId()
                : request.connectionId();
    }

    void handle(KafkaRequest request, VerificationResult verified) {
        if (!isPolling && partitions.needsPolling()) {
            startPolling();
        }
        VerifiedRequest call = new VerifiedRequest(request, verified);
        if (!held.hold(call, call.deadlineNanos())) {
            next.handle(call);
        } else if (isPolling) {
            partitions.onHeld();
        }
    }

    synchronized void overloaded(boolean isOverloadedNow) {
        isOverloaded = isOverloadedNow;
        checkAgain();
    }

    synchronized void moving(boolean isMovingNow) {
        isMoving = isMovingNow;
        checkAgain();
    }

    private synchronized void startPolling() {
        if (!isPolling) {
            // First, because other threads skip this method once they see the flag.
            held.overloaded(true);
            isPolling = true;
            scheduler.schedule(POLL_MS, this::poll);
        }
    }

    private synchronized void poll() {
        isPolling = partitions.needsPolling();
        checkAgain();
        if (isPolling) {
            scheduler.schedule(POLL_MS, this::poll);
        }
    }

    /** Whether the request appends to a stream that waits for uploads, or to a partition that is moving. */
    private boolean mustWait(VerifiedRequest call) {
        for (TopicProduceData topic : call.body().data().topicData()) {
            String name = partitions.topicOf(topic.name(), topic.topicId());
            for (PartitionProduceData partition : topic.partitionData()) {
                if (name != null && partitions.mustWait(new TopicPartition(name, partition.index()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** What requests wait for may be over by the clock alone. */
    private synchronized void checkAgain() {
        held.overloaded(isOverloaded || isMoving || isPolling);
    }

    void expire(long nowNanos) {
        for (VerifiedRequest late : held.expired(nowNanos, next::recordTimeout)) {
            AsyncResponses.fail(
                    late.request(),
                    new TimeoutException(
                            "The request timed out while it waited for uploads to catch up, or for a partition or linked topic to move. No records were appended; retry."));
        }
        checkAgain();
    }
}
