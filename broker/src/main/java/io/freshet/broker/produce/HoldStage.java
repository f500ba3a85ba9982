// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.RequestWaits;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Holds a request, and the later ones of its connection, while its transaction is verified, a WAL is full, a partition moves, the lease is
 * late, or the {@link WriteRouter} holds a topic. A slow store thus applies backpressure instead of causing errors. Thread-safe.
 */
final class HoldStage {
    private final AppendTargets partitions;
    private final RequestWaits waits;
    private final Clock clock;
    private final AppendStage next;

    private volatile boolean isOverloaded;
    private volatile boolean isMoving;

    HoldStage(AppendTargets partitions, RequestWaits waits, Clock clock, AppendStage next) {
        this.partitions = partitions;
        this.waits = waits;
        this.clock = clock;
        this.next = next;
    }

    /** Called in order for one connection. */
    void handle(KafkaRequest request, CompletableFuture<VerificationResult> verification) {
        if (verification.isDone() && !isBehindAnother(request) && !mustWait(request)) {
            next.handle(new VerifiedRequest(request, verification.getNow(VerificationResult.NOT_NEEDED)));
            return;
        }
        if (verification.isDone() || mustWait(request)) {
            partitions.onHeld();
        }
        long leftMs = TimeUnit.NANOSECONDS.toMillis(VerifiedRequest.deadlineNanos(request) - clock.nanoTime());
        Runnable check = waits.enqueue(request, sender(request), Math.max(0, leftMs), new Held(request, verification));
        verification.thenRun(check);
    }

    private boolean isBehindAnother(KafkaRequest request) {
        return waits.isAnyQueued() && (waits.isQueued(request.connectionId()) || waits.isQueued(sender(request)));
    }

    /** With acks=0, kafka-go sends the records of a partition on any of its connections, without waiting for the earlier ones. */
    private static String sender(KafkaRequest request) {
        return ((ProduceRequest) request.body()).acks() == 0
                ? request.clientAddress() + " " + request.header().clientId()
                : request.connectionId();
    }

    void overloaded(boolean isOverloadedNow) {
        isOverloaded = isOverloadedNow;
        waits.wake();
    }

    void moving(boolean isMovingNow) {
        isMoving = isMovingNow;
        waits.wake();
    }

    private boolean mustWait(KafkaRequest request) {
        if (!isOverloaded && !isMoving && !partitions.mayHoldAny()) {
            return false;
        }
        for (TopicProduceData topic : ((ProduceRequest) request.body()).data().topicData()) {
            String name = partitions.topicOf(topic.name(), topic.topicId());
            for (PartitionProduceData partition : topic.partitionData()) {
                if (name != null && partitions.mustWait(new TopicPartition(name, partition.index()))) {
                    return true;
                }
            }
        }
        return false;
    }

    private final class Held implements RequestWaits.Waiter {
        private final KafkaRequest request;
        private final CompletableFuture<VerificationResult> verification;

        Held(KafkaRequest request, CompletableFuture<VerificationResult> verification) {
            this.request = request;
            this.verification = verification;
        }

        @Override
        public boolean mustWait() {
            return !verification.isDone() || HoldStage.this.mustWait(request);
        }

        /** A partition accepts any first sequence from an unknown producer, so no later batch may follow one that has expired. */
        @Override
        public void resume(boolean isExpired) {
            if (!isExpired) {
                next.handle(new VerifiedRequest(request, verification.getNow(VerificationResult.NOT_NEEDED)));
                return;
            }
            next.recordTimeout((ProduceRequest) request.body());
            AsyncResponses.fail(
                    request,
                    new TimeoutException("The request timed out while it waited for "
                            + (verification.isDone()
                                    ? "uploads to catch up, or for a partition or linked topic to move"
                                    : "the transaction coordinator")
                            + ". No records were appended; retry."));
        }
    }
}
