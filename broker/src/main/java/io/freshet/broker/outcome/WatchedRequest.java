// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the outcome of a request before it is sent, and that the request hangs while it has none. */
final class WatchedRequest extends DelegatingRequest implements RequestWatch, InFlight {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedRequest.class);
    private static final long OVERDUE_NS = TimeUnit.SECONDS.toNanos(10);
    /** Clients have timed out by then. A connection that is not being read does not show that they have left. */
    private static final long ABANDONED_NS = TimeUnit.MINUTES.toNanos(2);

    private final @Nullable String coordinatorTopic;
    private final FailureStreaks streaks;
    private final Set<InFlight> inFlight;
    private final Clock clock;
    private volatile long progressNs;
    private volatile @Nullable Supplier<CompletableFuture<Boolean>> isResponsive;
    private volatile List<? extends FetchedPartition> fetched = List.of();
    private volatile @Nullable Throwable cause;
    private volatile Map<TopicPartition, Throwable> causes = Map.of();
    /** Created when the request is overdue. Only {@link #check} uses it. */
    private @Nullable AtomicBoolean isDisconnected;

    WatchedRequest(
            KafkaRequest request,
            @Nullable String coordinatorTopic,
            FailureStreaks streaks,
            Set<InFlight> inFlight,
            Clock clock) {
        super(request);
        this.coordinatorTopic = coordinatorTopic;
        this.streaks = streaks;
        this.inFlight = inFlight;
        this.clock = clock;
        this.progressNs = clock.nanoTime();
    }

    @Override
    public RequestWatch watch() {
        return this;
    }

    @Override
    public synchronized void failed(@Nullable TopicPartition partition, Throwable failure) {
        if (partition == null) {
            cause = failure;
            return;
        }
        if (causes.isEmpty()) {
            causes = new ConcurrentHashMap<>();
        }
        causes.put(partition, failure);
    }

    @Override
    public void fetches(List<? extends FetchedPartition> partitions) {
        fetched = partitions;
    }

    @Override
    public void reads(TopicPartition partition, long offset, CompletableFuture<?> read) {
        Operation operation = operation(partition, offset);
        long readNs = clock.nanoTime();
        InFlight pending = nowNs -> {
            if (nowNs - readNs >= OVERDUE_NS) {
                streaks.hangs(operation, readNs);
            }
            return nowNs - readNs < ABANDONED_NS;
        };
        inFlight.add(pending);
        read.whenComplete((result, failure) -> {
            inFlight.remove(pending);
            record(operation, failure);
        });
    }

    @Override
    public void waitsForClients(Supplier<CompletableFuture<Boolean>> probe) {
        isResponsive = probe;
    }

    @Override
    public void respond(AbstractResponse response) {
        finish(response, true);
        super.respond(response);
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        effect.whenComplete((done, failure) -> finish(null, failure == null));
        super.respondNothing(effect);
    }

    @Override
    public void disconnect(String reason) {
        finish(null, false);
        super.disconnect(reason);
    }

    /** @param isComplete whether the parts without a known failure have succeeded */
    void finish(@Nullable AbstractResponse response, boolean isComplete) {
        inFlight.remove(this);
        try {
            if (response == null || cause != null) {
                recordCauses(isComplete);
            } else if (coordinatorTopic != null) {
                recordCoordinators(response);
            } else if (response instanceof FetchResponse fetch) {
                recordFetch(fetch);
            } else {
                PartitionRequests.forEachResult(response, this::recordResult);
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to record the outcome of a {} request", requestName(), e);
        }
    }

    private void recordCauses(boolean isComplete) {
        if (cause == null && causes.isEmpty() && !streaks.wants(Errors.NONE)) {
            return;
        }
        for (Operation operation : operations()) {
            Throwable failure = cause != null ? cause : causes.get(operation.partition());
            if (failure != null || isComplete) {
                record(operation, failure);
            }
        }
    }

    private void record(Operation operation, @Nullable Throwable failure) {
        Errors code = Errors.NONE;
        if (failure != null) {
            code = coordinatorTopic == null
                    ? KafkaErrors.recordCodeOf(failure)
                    : KafkaErrors.codeOf(operation.api(), failure);
        }
        streaks.record(operation, code, failure);
    }

    /** Mixed results for several keys are ignored, because clients retry the failed keys alone. */
    private void recordCoordinators(AbstractResponse response) {
        Set<Errors> codes = response.errorCounts().keySet();
        List<Errors> errors = codes.stream().filter(code -> code != Errors.NONE).toList();
        if (errors.isEmpty()) {
            recordCauses(true);
            return;
        }
        List<Operation> operations = operations();
        if (operations.size() == 1 || codes.size() == 1) {
            operations.forEach(operation -> errors.forEach(code -> streaks.record(operation, code, null)));
        }
    }

    private void recordFetch(FetchResponse response) {
        if (response.error() != Errors.NONE) {
            operations().forEach(operation -> streaks.record(operation, response.error(), null));
            return;
        }
        boolean isEmpty = true;
        for (FetchedPartition partition : fetched) {
            isEmpty &= partition.sizeBytes() == 0;
        }
        for (FetchedPartition partition : fetched) {
            boolean isServed = partition.isServed();
            Throwable failure = isServed ? null : partition.failure(isEmpty);
            if (isServed ? streaks.wants(Errors.NONE) : failure != null) {
                record(operation(partition), failure);
            }
        }
    }

    private void recordResult(String topic, Uuid topicId, int index, short errorCode) {
        Errors code = Errors.forCode(errorCode);
        if (streaks.wants(code)) {
            TopicPartition partition = partition(topic, topicId, index);
            streaks.record(operation(partition, Operation.NO_OFFSET), code, causes.get(partition));
        }
    }

    @Override
    public boolean check(long nowNs) {
        probe(nowNs);
        long dueNs = progressNs + TimeUnit.MILLISECONDS.toNanos(PartitionRequests.waitMs(body()));
        if (nowNs - dueNs < OVERDUE_NS) {
            return true;
        }
        List<Operation> reading = fetched.stream()
                .filter(FetchedPartition::isReading)
                .map(this::operation)
                .toList();
        (reading.isEmpty() ? operations() : reading).forEach(operation -> streaks.hangs(operation, dueNs));
        AtomicBoolean hasLeft = isDisconnected == null ? new AtomicBoolean() : isDisconnected;
        if (isDisconnected == null) {
            isDisconnected = hasLeft;
            whenDisconnected(() -> hasLeft.set(true));
        }
        return !hasLeft.get() && nowNs - dueNs < ABANDONED_NS;
    }

    private void probe(long nowNs) {
        Supplier<CompletableFuture<Boolean>> probe = isResponsive;
        if (probe != null && nowNs - progressNs >= OVERDUE_NS / 2) {
            isResponsive = null; // one at a time
            probe.get().whenComplete((hasResponded, failure) -> {
                if (failure == null && hasResponded) {
                    progressNs = clock.nanoTime();
                }
                isResponsive = probe;
            });
        }
    }

    private List<Operation> operations() {
        if (coordinatorTopic != null) {
            return CoordinatorRequests.operations(body(), coordinatorTopic, streaks.image());
        }
        if (!fetched.isEmpty()) {
            return fetched.stream()
                    .filter(partition -> partition.id().topic() != null)
                    .map(this::operation)
                    .toList();
        }
        List<Operation> operations = new ArrayList<>();
        PartitionRequests.forEachRequested(
                body(),
                (topic, topicId, index, none) ->
                        operations.add(operation(partition(topic, topicId, index), Operation.NO_OFFSET)));
        return operations;
    }

    private TopicPartition partition(String topic, Uuid topicId, int index) {
        TopicImage known = streaks.image().topics().getTopic(topicId);
        return new TopicPartition(known == null ? topic : known.name(), index);
    }

    private Operation operation(FetchedPartition partition) {
        return operation(partition.id().topicPartition(), partition.fetchOffset());
    }

    private Operation operation(TopicPartition partition, long offset) {
        int scope = 31 * Objects.hashCode(header().clientId()) + PartitionRequests.scope(body());
        return new Operation(partition, header().apiKey(), false, offset, scope);
    }
}
