// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.Ledger.Known;
import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.whole.ZoneClient.Destination;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends one producer's batches for one topic to the brokers of its zone. A request has batches of several partitions, and each partition
 * has up to five batches in flight on one connection. After a failure, they are sent again in order.
 */
final class ZoneSender {
    private static final int MAX_IN_FLIGHT = 5;
    private static final int TIMEOUT_MS = 5_000;
    private static final short TOPIC_ID_VERSION = 13;

    private final World world;
    private final SimRandom random;
    private final ZoneClient client;
    private final @Nullable String transactionalId;
    private final short version;
    private final Map<TopicPartition, Queue> queues = new LinkedHashMap<>();
    private boolean isScheduled;

    /** @param result the base offset */
    private record Batch(ByteBuffer bytes, CompletableFuture<Long> result) {}

    /** @param isOldest whether all earlier batches were acknowledged when this one was sent */
    private record Attempt(Queue queue, Batch batch, boolean isOldest, boolean isRelayed) {}

    /** The unacknowledged batches of a partition. */
    private static final class Queue {
        final TopicPartition partition;
        final List<Batch> batches = new ArrayList<>();
        /** Where the batches in flight were sent. */
        @Nullable
        Destination destination;

        int inFlight;
        boolean hasFailed;
        long retryAtMs;
        long lastOffset = -1;

        Queue(TopicPartition partition) {
            this.partition = partition;
        }
    }

    ZoneSender(World world, ZoneClient client, @Nullable String transactionalId, short version) {
        this.world = world;
        this.random = world.random.fork();
        this.client = client;
        this.transactionalId = transactionalId;
        this.version = version;
    }

    /** Completes with the base offset, or fails with an error that is not retriable. */
    CompletableFuture<Long> send(TopicPartition partition, ByteBuffer bytes) {
        Batch batch = new Batch(bytes, new CompletableFuture<>());
        queues.computeIfAbsent(partition, Queue::new).batches.add(batch);
        schedule(0);
        return batch.result;
    }

    int unacknowledged() {
        return queues.values().stream().mapToInt(queue -> queue.batches.size()).sum();
    }

    private void schedule(long delayMs) {
        if (!isScheduled) {
            isScheduled = true;
            world.process.after(delayMs, "drain", this::drain);
        }
    }

    private void drain() {
        isScheduled = false;
        Map<SimConnection, List<Attempt>> requests = new LinkedHashMap<>();
        boolean mustWait = false;
        for (Queue queue : queues.values()) {
            if (queue.hasFailed || queue.inFlight >= Math.min(MAX_IN_FLIGHT, queue.batches.size())) {
                continue;
            }
            if (queue.inFlight == 0) {
                queue.destination = world.time.nowMs() < queue.retryAtMs ? null : client.destination(queue.partition);
            }
            Destination to = queue.destination;
            if (to == null || !to.connection().isOpen()) {
                mustWait = true;
                continue;
            }
            requests.computeIfAbsent(to.connection(), connection -> new ArrayList<>())
                    .add(new Attempt(queue, queue.batches.get(queue.inFlight), queue.inFlight == 0, to.isProxy()));
            queue.inFlight++;
        }
        requests.forEach((connection, attempts) -> {
            attempts.forEach(attempt -> trace(
                    attempt,
                    "is sent on " + connection.id() + " to "
                            + connection.broker().process().name()));
            connection.send(request(attempts), response -> ended(attempts, response));
        });
        if (mustWait || !requests.isEmpty()) {
            schedule(requests.isEmpty() ? 100 : random.between(0, 60));
        }
    }

    private ProduceRequest request(List<Attempt> attempts) {
        TopicPartition any = attempts.get(0).queue.partition;
        TopicProduceData topic = version >= TOPIC_ID_VERSION
                ? new TopicProduceData().setTopicId(client.topicId(any))
                : new TopicProduceData().setName(any.topic());
        attempts.forEach(attempt -> topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(attempt.queue.partition.partition())
                        .setRecords(MemoryRecords.readableRecords(attempt.batch.bytes.duplicate()))));
        ProduceRequestData data = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTransactionalId(transactionalId);
        data.topicData().add(topic);
        return new ProduceRequest(data, version);
    }

    private void ended(List<Attempt> attempts, @Nullable AbstractResponse response) {
        for (Attempt attempt : attempts) {
            PartitionProduceResponse outcome = outcomeOf(attempt.queue.partition, response);
            Errors error = Errors.forCode(outcome.errorCode());
            trace(attempt, "ends with " + error + " at " + outcome.baseOffset() + ": " + outcome.errorMessage());
            Queue queue = attempt.queue;
            queue.inFlight--;
            if (error != Errors.NONE) {
                failed(attempt, error);
            } else if (!queue.hasFailed) {
                acknowledged(attempt, outcome.baseOffset());
            }
            if (queue.hasFailed && queue.inFlight == 0) {
                queue.hasFailed = false;
                queue.retryAtMs = world.time.nowMs() + random.between(20, 300);
                client.refresh();
            }
        }
        schedule(0);
    }

    private PartitionProduceResponse outcomeOf(TopicPartition partition, @Nullable AbstractResponse response) {
        if (response instanceof ProduceResponse produced) {
            List<PartitionProduceResponse> found = produced.data().responses().stream()
                    .flatMap(topic -> topic.partitionResponses().stream())
                    .filter(each -> each.index() == partition.partition())
                    .toList();
            if (found.size() == 1) {
                return found.get(0);
            }
            world.ledger.violated("A response has " + found.size() + " results for " + partition + ": " + response);
        }
        return new PartitionProduceResponse().setErrorCode(Errors.NETWORK_EXCEPTION.code());
    }

    private void acknowledged(Attempt attempt, long baseOffset) {
        Queue queue = attempt.queue;
        world.ledger.check(
                baseOffset > queue.lastOffset,
                () -> describe(attempt) + " is out of order at offset " + baseOffset + ": the previous batch is at "
                        + queue.lastOffset);
        queue.lastOffset = baseOffset;
        queue.batches.remove(0);
        if (attempt.isRelayed) {
            world.counts.add(transactionalId == null ? "batch is relayed" : "transactional batch is relayed");
            if (!attempt.isOldest) {
                world.counts.add("batch is relayed behind another in flight");
            }
        }
        attempt.batch.result.complete(baseOffset);
    }

    private void failed(Attempt attempt, Errors error) {
        attempt.queue.hasFailed = true;
        world.counts.add("produce fails: " + error);
        boolean isOutOfOrder = error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
        if (error.exception() instanceof RetriableException || (isOutOfOrder && !attempt.isOldest)) {
            return;
        }
        world.ledger.check(!isOutOfOrder, () -> describe(attempt) + " is out of order: a later batch has overtaken it");
        world.ledger.check(
                transactionalId != null && error != Errors.UNKNOWN_SERVER_ERROR,
                () -> describe(attempt) + " fails with " + error);
        List<Batch> abandoned = List.copyOf(attempt.queue.batches);
        attempt.queue.batches.clear();
        abandoned.forEach(batch -> batch.result.completeExceptionally(error.exception()));
    }

    private void trace(Attempt attempt, String what) {
        world.time.trace(world.process, () -> describe(attempt) + " " + what);
    }

    private static String describe(Attempt attempt) {
        Known batch = SimBatches.known(attempt.batch.bytes);
        return "Sequence " + batch.sequence() + " of producer " + batch.producerId() + " for "
                + attempt.queue.partition;
    }
}
