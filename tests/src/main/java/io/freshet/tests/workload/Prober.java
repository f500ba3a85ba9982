// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Writes single records with a one-second timeout and no retries, to measure when each partition accepts writes without the backoff of
 * other clients. A mixed workload probes every 100 ms. A steady one probes every 25 ms, with one record in flight per partition. Each probe
 * is a separate process in the history. Thread-safe.
 */
public final class Prober implements AutoCloseable {
    private final WorkloadState state;
    private final List<Integer> partitions;
    private final Availability availability;
    private final long intervalNanos;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Random random = new Random(1);
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final Set<String> rejections = new ConcurrentSkipListSet<>();
    private final Set<String> finalErrors = new ConcurrentSkipListSet<>();
    private volatile boolean isClosed;

    Prober(WorkloadState state, List<Integer> partitions, Availability availability, int slowdown) {
        this.intervalNanos =
                Duration.ofMillis(state.isSteady() ? 25 : 100L * slowdown).toNanos();
        this.state = state;
        this.partitions = partitions;
        this.availability = availability;
        Map<String, String> settings = new HashMap<>(settings());
        if (state.isSteady()) {
            settings.putAll(Map.of("retry.backoff.ms", "20", "retry.backoff.max.ms", "50"));
        }
        this.producer = state.producer(settings);
    }

    public Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** The names of the retriable errors so far. */
    public Set<String> rejections() {
        return rejections;
    }

    /** The errors that were not retriable. */
    public Set<String> finalErrors() {
        return finalErrors;
    }

    void run() {
        try (producer) {
            while (!state.isStopping() && !isClosed) {
                long nextNanos = System.nanoTime() + intervalNanos;
                for (int partition : partitions) {
                    if (inFlight.add(partition) || !state.isSteady()) {
                        probe(partition);
                    }
                }
                while (System.nanoTime() < nextNanos) {
                    LockSupport.parkNanos(nextNanos - System.nanoTime());
                }
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        producer.close(Duration.ZERO);
    }

    private static Map<String, String> settings() {
        return Map.of(
                "enable.idempotence", "false",
                "retries", "0",
                "linger.ms", "0",
                "request.timeout.ms", "1000",
                "delivery.timeout.ms", "1000",
                "max.block.ms", "1000",
                "reconnect.backoff.max.ms", "50",
                "socket.connection.setup.timeout.ms", "1000", // else the client waits 10 s for a node that is cut off
                "socket.connection.setup.timeout.max.ms", "1000",
                "max.in.flight.requests.per.connection", "100");
    }

    private void probe(int partition) {
        int process = state.newProcess();
        String key = state.partition(partition).toString();
        long value = state.newValue(partition);
        state.history().add(process, Type.INVOKE, Function.SEND, List.of(Step.send(key, value)));
        Availability.Probe probe = availability.sent(partition);
        long sentNanos = System.nanoTime();
        Consumer<Exception> onError = error -> {
            if (!isClosed) {
                availability.failed(probe);
                failed(error);
            }
            state.history()
                    .add(
                            process,
                            Type.INFO,
                            Function.SEND,
                            List.of(Step.send(key, value)),
                            List.of(),
                            error.toString());
            inFlight.remove(partition);
        };
        try {
            producer.send(state.record(partition, Payload.of(value, process, 0, random)), (metadata, error) -> {
                if (error != null) {
                    onError.accept(error);
                    return;
                }
                availability.acknowledged(probe);
                acknowledgements.add(metadata.partition(), sentNanos);
                state.acknowledged(partition, metadata.offset() + 1);
                state.history().add(process, Type.OK, Function.SEND, List.of(Step.send(key, metadata.offset(), value)));
                inFlight.remove(partition);
            });
        } catch (KafkaException | IllegalStateException e) {
            onError.accept(e);
        }
    }

    private void failed(Exception error) {
        state.failed("probe", error);
        if (error instanceof RetriableException) {
            rejections.add(error.getClass().getSimpleName());
        } else {
            finalErrors.add(error.toString());
        }
    }
}
