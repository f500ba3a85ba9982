// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.Replies;
import io.freshet.broker.api.RequestTimeouts;
import io.freshet.broker.api.Rights;
import io.freshet.broker.partition.AppendTerms;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidRequiredAcksException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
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
 * Serves Produce. Called on event loops, and for requests that had to
 * wait for uploads on the scheduler's thread; answers leave from the thread that made the last partition durable. With acks 1 or
 * all the answer waits for the WAL. The request's timeout bounds that with acks=all only: with acks=1 it is the leader's own
 * write, for which Kafka knows no timeout, and a client that is told of one sends its records again.
 */
public final class ProduceHandler implements RequestHandler {
    private static final short ACKS_ALL = -1;
    private static final short TOPIC_ID_VERSION = 13;
    private static final String ADMIN_CLIENT_ID = "__admin_client";
    private static final long EXPIRY_PERIOD_MS = 500;
    private static final long ROUTER_POLL_MS = 5;

    private final AppendTargets partitions;
    private final Rights rights;
    private final Clock clock;
    private final Scheduler scheduler;
    private final ForwardedAppends forwarded;
    private final Counter bytesIn;
    private final Counter heldByRouter;
    private final ConcurrentLinkedQueue<PendingProduce> pending = new ConcurrentLinkedQueue<>();
    private final VerifiedOrder<KafkaRequest> transactions;
    private final HeldRequests<Call> held;
    private final RefusedBatches refused = new RefusedBatches();
    /** Guarded by this object's lock, as is the next one. */
    private boolean isOverloaded;

    private boolean isMoving;

    /** Changed under this object's lock. */
    private volatile boolean isRouterHolding;

    /** A request and what its transaction's coordinator said. */
    private record Call(KafkaRequest request, Verified verified) {
        String connectionId() {
            return request.connectionId();
        }
    }

    /**
     * @param verifier asked before a partition takes the first records of a transaction
     * @param verifiesAdded whether that also goes for partitions that clients added to the transaction themselves
     */
    public ProduceHandler(
            AppendTargets partitions,
            TransactionVerifier verifier,
            BooleanSupplier verifiesAdded,
            Clock clock,
            Scheduler scheduler,
            MeterRegistry meters,
            Rights rights) {
        this.partitions = partitions;
        this.rights = rights;
        this.clock = clock;
        this.scheduler = scheduler;
        this.forwarded = new ForwardedAppends(refused, partitions.led().mayServe(), clock);
        this.bytesIn = meters.counter("freshet.produce.bytes");
        this.heldByRouter = meters.counter("freshet.link.held.requests");
        TransactionChecks checks = new TransactionChecks(partitions, verifier, verifiesAdded, rights);
        this.transactions = new VerifiedOrder<>(KafkaRequest::connectionId, checks::begin, this::serveOrHold);
        this.held = new HeldRequests<>(scheduler, Call::connectionId, this::mustWait, this::serve);
        scheduler.scheduleRepeatedly(EXPIRY_PERIOD_MS, this::expire);
    }

    /** Told after each change whether some WAL lane wants no more appends for a while. Any thread; short. */
    public synchronized void overloaded(boolean isOverloadedNow) {
        isOverloaded = isOverloadedNow;
        lookAgain();
    }

    /** Told before and after each change whether some partition is just leaving this broker or coming to it. Any thread; short. */
    public synchronized void moving(boolean isMovingNow) {
        isMoving = isMovingNow;
        lookAgain();
    }

    @Override
    public void handle(KafkaRequest request) {
        ProduceRequest body = (ProduceRequest) request.body();
        partitions.adapt(body);
        if (body.transactionalId() == null) {
            serveOrHold(request, Verified.NOT_NEEDED);
            return;
        }
        try {
            TransactionChecks.requireOneProducer(body);
        } catch (InvalidPidMappingException e) {
            Replies.fail(request, e);
            return;
        }
        transactions.handle(request);
    }

    private void serveOrHold(KafkaRequest request, Verified verified) {
        if (!isRouterHolding && partitions.isRouterHolding()) {
            startPollingRouter();
        }
        Call call = new Call(request, verified);
        if (!held.hold(call, deadlineNanos(request))) {
            serve(call);
        } else if (isRouterHolding) {
            heldByRouter.increment();
        }
    }

    private synchronized void startPollingRouter() {
        if (!isRouterHolding) {
            // First, because other threads skip this method once they see the flag.
            held.overloaded(true);
            isRouterHolding = true;
            scheduler.schedule(ROUTER_POLL_MS, this::pollRouter);
        }
    }

    private synchronized void pollRouter() {
        isRouterHolding = partitions.isRouterHolding();
        lookAgain();
        if (isRouterHolding) {
            scheduler.schedule(ROUTER_POLL_MS, this::pollRouter);
        }
    }

    /** Whether the request appends to a stream whose lane has no room, or to a partition that is on the move. */
    private boolean mustWait(Call call) {
        for (TopicProduceData topic :
                ((ProduceRequest) call.request.body()).data().topicData()) {
            String name = partitions.topicOf(topic.name(), topic.topicId());
            for (PartitionProduceData partition : topic.partitionData()) {
                if (name != null && partitions.mustWait(new TopicPartition(name, partition.index()))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static long deadlineNanos(KafkaRequest request) {
        int timeoutMs = RequestTimeouts.atLeast(((ProduceRequest) request.body()).timeout());
        return request.receivedNanos() + timeoutMs * 1_000_000L;
    }

    private void serve(Call call) {
        try {
            append(call);
        } catch (RuntimeException e) {
            Replies.fail(call.request, e);
        }
    }

    private void append(Call call) {
        KafkaRequest request = call.request;
        ProduceRequest body = (ProduceRequest) request.body();
        short acks = body.acks();
        PendingProduce answer = new PendingProduce(request, body.data(), partitions.led());
        Predicate<String> isWritable = rights.topics(request, AclOperation.WRITE);
        for (ProducePart part : ProducePart.of(body.data())) {
            append(call, part, isWritable, answer);
        }
        if (acks == 0) {
            answer.finishWithoutAnswer();
        } else if (!answer.seal(deadlineNanos(request)) && acks == ACKS_ALL) {
            pending.add(answer);
        }
    }

    private void append(Call call, ProducePart part, Predicate<String> isWritable, PendingProduce answer) {
        TopicProduceData topic = part.topic();
        PartitionProduceData partition = part.partition();
        KafkaRequest request = call.request;
        ProduceRequest body = (ProduceRequest) request.body();
        ProducerBatch batch = ProducerBatch.of(part);
        PendingProduce.Slot slot = answer.slot(topic, partition.index(), error -> recordFailure(batch, error));
        try {
            TopicPartition target = target(request, topic, partition.index());
            slot.resolved(target);
            if (!isWritable.test(target.topic())) {
                throw new TopicAuthorizationException(Set.of(target.topic()));
            }
            if (partition.records() instanceof RejectedBatch rejected) {
                throw rejected.error().exception(rejected.message());
            }
            ApiException refusal = call.verified.refusals().get(target);
            if (refusal != null) {
                throw refusal;
            }
            Partition log = partitions.require(target);
            slot.found(log.load().topic());
            checkRecords(request, partition);
            checkTransaction(body, partition);
            checkAcks(body.acks());
            checkWritable(request, target);
            MemoryRecords records = (MemoryRecords) partition.records();
            if (batch != null && (request.isRelayed() || !request.clientZone().isEmpty())) {
                refused.requireFirstBatch(batch, log, clock.nanoTime());
            }
            WriteRouter router = partitions.forwarderOf(target.topic(), records.firstBatch());
            if (router != null) {
                slot.appending(log.logStartOffset());
                forwarded.forward(router, log, records, batch, deadlineNanos(request), slot);
                bytesIn.increment(records.sizeInBytes());
                return;
            }
            if (batch != null) {
                refused.requireOrder(batch, log, clock.nanoTime());
            }
            bytesIn.increment(records.sizeInBytes());
            SharedBytes memory = request.retainedPart(records.buffer());
            Appended appended;
            slot.appending(log.logStartOffset());
            try {
                appended = log.append(records, memory, terms(call.verified.guardOf(target)));
            } finally {
                memory.release();
            }
            if (batch != null) {
                refused.appended(batch, log);
            }
            log.load().produced(records.sizeInBytes(), request.clientZone());
            slot.appended(log, appended);
        } catch (RuntimeException e) {
            slot.failed(e);
        }
    }

    private void recordFailure(@Nullable ProducerBatch batch, Errors error) {
        if (batch != null) {
            refused.failed(batch, error, clock.nanoTime());
        }
    }

    private void recordTimeout(Call call) {
        for (ProducePart part : ProducePart.of(((ProduceRequest) call.request.body()).data())) {
            recordFailure(ProducerBatch.of(part), Errors.REQUEST_TIMED_OUT);
        }
    }

    private static AppendTerms terms(VerificationGuard guard) {
        return guard.equals(VerificationGuard.SENTINEL)
                ? AppendTerms.CLIENT
                : new AppendTerms(AppendOrigin.CLIENT, guard, TransactionVersion.TV_UNKNOWN);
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

    /** What requests wait for may be over by the clock alone. */
    private synchronized void lookAgain() {
        held.overloaded(isOverloaded || isMoving || isRouterHolding);
    }

    /** Answers requests whose time is over; what they appended may still become durable. */
    private void expire() {
        long now = clock.nanoTime();
        for (Call late : held.expired(now, this::recordTimeout)) {
            Replies.fail(
                    late.request,
                    new TimeoutException(
                            "The request timed out while it waited for uploads to catch up, or for a partition or linked topic to move. No records were appended; retry."));
        }
        lookAgain();
        refused.expire(now);
        pending.removeIf(answer -> answer.isAnswered() || answer.expireAt(now));
    }
}
