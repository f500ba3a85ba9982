// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequiredAcksException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/**
 * Checks each batch of a request, and rejects, forwards or appends it. The response is sent when the last batch is
 * durable. The request's timeout limits that wait only with acks=all: Kafka does not limit the leader's own write, and a client that
 * receives a timeout sends its records again. Thread-safe.
 */
final class AppendStage {
    private static final short ACKS_ALL = -1;
    private static final short TOPIC_ID_VERSION = 13;
    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private final AppendTargets partitions;
    private final Permissions permissions;
    private final Clock clock;
    private final RequestWaits waits;
    private final ForwardedAppends forwarded;
    private final WaitingProducers waiting;
    private final Counter bytesIn;
    private final ConcurrentLinkedQueue<PendingProduce> pending = new ConcurrentLinkedQueue<>();
    private final RejectedBatchOrder rejectedBatches = new RejectedBatchOrder();

    AppendStage(
            AppendTargets partitions, Permissions permissions, Clock clock, RequestWaits waits, MeterRegistry meters) {
        this.partitions = partitions;
        this.permissions = permissions;
        this.clock = clock;
        this.waits = waits;
        this.waiting = new WaitingProducers(
                clock, () -> (int) partitions.led().image().get().cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .count());
        this.forwarded = new ForwardedAppends(rejectedBatches, partitions.led().mayServe(), clock);
        this.bytesIn = meters.counter("freshet.produce.bytes");
        meters.gauge("freshet.produce.pending", pending, all ->
                (double) all.stream().filter(request -> !request.hasResponse()).count());
    }

    void handle(VerifiedRequest call) {
        try {
            append(call);
        } catch (RuntimeException e) {
            AsyncResponses.fail(call.request(), e);
        }
    }

    private void append(VerifiedRequest call) {
        KafkaRequest request = call.request();
        ProduceRequest body = call.body();
        short acks = body.acks();
        PendingProduce response = new PendingProduce(request, body.data(), partitions, waits, waiting.newRequest());
        Predicate<String> isWritable = AuthorizedProduce.writableTopics(request, permissions);
        for (ProducePart part : ProducePart.of(body.data())) {
            append(call, part, isWritable, response);
        }
        if (acks == 0) {
            response.finishWithoutResponse();
        } else if (!response.seal(call.deadlineNanos()) && acks == ACKS_ALL) {
            pending.add(response);
        }
    }

    private void append(VerifiedRequest call, ProducePart part, Predicate<String> isWritable, PendingProduce response) {
        TopicProduceData topic = part.topic();
        PartitionProduceData partition = part.partition();
        KafkaRequest request = call.request();
        ProduceRequest body = call.body();
        ProducerBatch batch = ProducerBatch.of(part);
        PendingProduce.Slot slot = response.slot(topic, partition.index(), error -> recordFailure(batch, error));
        try {
            TopicPartition target = target(request, topic, partition.index());
            slot.resolved(target);
            if (!isWritable.test(target.topic())) {
                throw new TopicAuthorizationException(Set.of(target.topic()));
            }
            if (partition.records() instanceof RejectedBatch rejected) {
                throw rejected.error().exception(rejected.message());
            }
            ApiException rejection = call.verified().rejections().get(target);
            if (rejection != null) {
                throw rejection;
            }
            Partition log = partitions.require(target);
            slot.found(log.load().topic());
            checkRecords(request, partition);
            checkTransaction(body, partition);
            checkAcks(body.acks());
            checkWritable(request, target);
            MemoryRecords records = (MemoryRecords) partition.records();
            if (batch != null && request.mayChangePath()) {
                rejectedBatches.requireFirstBatch(batch, log, clock.nanoTime());
            }
            WriteRouter router = partitions.forwarderOf(target.topic(), records.firstBatch());
            if (router != null) {
                slot.appending(log.logStartOffset());
                forwarded.forward(router, log, records, batch, call.deadlineNanos(), slot);
                bytesIn.increment(records.sizeInBytes());
                return;
            }
            if (batch != null) {
                rejectedBatches.requireOrder(batch, log, clock.nanoTime());
            }
            bytesIn.increment(records.sizeInBytes());
            boolean isFirstOfTransaction = body.transactionalId() != null
                    && log.openTransactions()
                            .of(records.firstBatch().producerId())
                            .isEmpty();
            SharedBytes memory = request.retainedPart(records.buffer());
            Appended appended;
            slot.appending(log.logStartOffset());
            try {
                appended = log.append(records, memory, params(call.verified().guardOf(target)));
            } catch (RecordTooLargeException e) {
                log.load().topic().rejected(records.sizeInBytes());
                throw e;
            } catch (OutOfOrderSequenceException e) {
                if (batch != null) {
                    rejectedBatches.requireNoEarlierRejection(batch, log, clock.nanoTime());
                }
                throw e;
            } finally {
                memory.release();
            }
            if (batch != null) {
                rejectedBatches.appended(batch, log);
            } else {
                log.load().producedWithoutIdempotence();
            }
            log.load().produced(records.sizeInBytes(), request.clientZone());
            response.waiting()
                    .appended(
                            log.stream(),
                            appended.endOffset() - appended.baseOffset(),
                            records.sizeInBytes(),
                            isFirstOfTransaction);
            slot.appended(log, appended);
        } catch (RuntimeException e) {
            slot.failed(e);
        }
    }

    private void recordFailure(@Nullable ProducerBatch batch, Errors error) {
        if (batch != null) {
            rejectedBatches.failed(batch, error, clock.nanoTime());
        }
    }

    void recordTimeout(ProduceRequest request) {
        for (ProducePart part : ProducePart.of(request.data())) {
            recordFailure(ProducerBatch.of(part), Errors.REQUEST_TIMED_OUT);
        }
    }

    private static AppendParams params(VerificationGuard guard) {
        return guard.equals(VerificationGuard.SENTINEL)
                ? AppendParams.CLIENT
                : new AppendParams(AppendOrigin.CLIENT, guard, TransactionVersion.TV_UNKNOWN);
    }

    private static void checkAcks(short acks) {
        if (acks < ACKS_ALL || acks > 1) {
            throw new InvalidRequiredAcksException("Invalid acks value " + acks + "; it must be 0, 1 or -1 (all)");
        }
    }

    private TopicPartition target(KafkaRequest request, TopicProduceData topic, int partition) {
        String name = topic.name();
        if (request.header().apiVersion() >= TOPIC_ID_VERSION) {
            name = topic.topicId().equals(Uuid.ZERO_UUID) ? null : partitions.topicName(topic.topicId());
            if (name == null) {
                throw new UnknownTopicIdException("Unknown topic id " + topic.topicId());
            }
        }
        return new TopicPartition(name, partition);
    }

    private static void checkWritable(KafkaRequest request, TopicPartition target) {
        if (Topic.isInternal(target.topic())
                && !ADMIN_CLIENT_ID.equals(request.header().clientId())) {
            throw new InvalidTopicException("Cannot append to internal topic " + target.topic());
        }
    }

    private static void checkTransaction(ProduceRequest body, PartitionProduceData partition) {
        if (body.transactionalId() == null
                && partition.records() instanceof MemoryRecords records
                && records.batches().iterator().next().isTransactional()) {
            throw new TransactionalIdAuthorizationException(
                    "Received a transactional batch without a transactional id. Set transactional.id.");
        }
    }

    private static void checkRecords(KafkaRequest request, PartitionProduceData partition) {
        if (partition.records() == null) {
            throw new InvalidRecordException("No records for partition " + partition.index());
        }
        try {
            ProduceRequest.validateRecords(request.header().apiVersion(), partition.records());
        } catch (IllegalArgumentException e) {
            throw new InvalidRecordException("A batch has an unknown compression type: " + e.getMessage(), e);
        }
    }

    /** Responds to requests that have timed out; what they appended may still become durable. */
    void expire(long nowNanos) {
        rejectedBatches.expire(nowNanos);
        waiting.expire(nowNanos);
        pending.removeIf(response -> response.hasResponse() || response.expireAt(nowNanos));
    }
}
