// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer that repeatedly sends a few records to random partitions. In a mixed workload, it waits for their responses
 * before it sends more. It can crash, even with requests in flight, and is then replaced.
 */
final class SendingClient implements Runnable {
    private static final int MAX_AT_ONCE = 300;

    private final WorkloadState state;
    private final WorkloadOptions options;
    private final int number;
    private final Random random;
    private final Acknowledgements acknowledgements;
    private final LongAdder acknowledged = new LongAdder();
    private final Queue<Send> inFlight = new ArrayDeque<>();
    private final long beganNanos = System.nanoTime();
    private volatile @Nullable KafkaProducer<byte[], byte[]> current;
    private double sent;

    SendingClient(WorkloadState state, WorkloadOptions options, int number, Acknowledgements acknowledgements) {
        this.state = state;
        this.options = options;
        this.number = number;
        this.random = new Random(options.seed + number);
        this.acknowledgements = acknowledgements;
    }

    long acknowledged() {
        return acknowledged.sum();
    }

    /** Fails the records in flight. Called by another thread. */
    void abort() {
        KafkaProducer<byte[], byte[]> producer = current;
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void run() {
        while (!state.isStopping()) {
            live();
        }
    }

    private void live() {
        int process = state.newProcess();
        long bornNanos = System.nanoTime();
        double lifeNanos = -Math.log(1 - random.nextDouble()) * options.lifeSeconds * 1e9;
        try (KafkaProducer<byte[], byte[]> producer = state.producer(settings())) {
            current = producer;
            while (!state.isStopping() && System.nanoTime() - bornNanos < lifeNanos) {
                int count = due();
                if (count > 0) {
                    inFlight.add(new Send(producer, process, count));
                }
                complete(!options.isSteady);
                if (count == 0 || options.isSteady) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(count == 0 ? 5 : 2));
                }
            }
            if (!state.isStopping()) {
                if (random.nextBoolean()) {
                    inFlight.add(new Send(producer, process, 1 + random.nextInt(20)));
                }
                producer.close(Duration.ZERO);
                complete(true);
                state.history().add(process, Type.INFO, Function.CRASH, List.of());
            }
            complete(true);
        }
    }

    /** Records outcomes in the order of the sends, which the checker compares with their offsets. */
    private void complete(boolean waits) {
        while (!inFlight.isEmpty()
                && (waits || inFlight.element().responses.stream().allMatch(Future::isDone))) {
            inFlight.remove().complete();
        }
    }

    private Map<String, ?> settings() {
        boolean hasLongTimeout = options.isSteady || number % 2 == 0;
        int longTimeoutMs = options.isSteady ? 300_000 : 120_000;
        return Map.ofEntries(
                Map.entry("enable.idempotence", true),
                Map.entry("linger.ms", options.isSteady ? number : random.nextInt(10)),
                Map.entry("request.timeout.ms", hasLongTimeout ? 5000 : 2000),
                Map.entry("delivery.timeout.ms", hasLongTimeout ? longTimeoutMs : 6000),
                Map.entry("max.block.ms", options.isSteady ? longTimeoutMs : 10_000));
    }

    /** Records to send by now, to keep the rate. What could not be sent for a second is left out. */
    private int due() {
        double recordsPerSecond = options.recordsPerSecond / options.producers;
        double all = recordsPerSecond * (System.nanoTime() - beganNanos) / 1e9;
        sent = Math.max(sent, all - Math.max(recordsPerSecond, 1));
        int count = (int) Math.min(MAX_AT_ONCE, all - sent);
        sent += count;
        return count;
    }

    /** One operation of the history. */
    private final class Send {
        private final int process;
        private final int[] partitions;
        private final List<Step> steps = new ArrayList<>();
        private final List<Future<RecordMetadata>> responses = new ArrayList<>();
        private String error = "";

        Send(KafkaProducer<byte[], byte[]> producer, int process, int count) {
            this.process = process;
            this.partitions = random.ints(count, 0, state.partitions()).toArray();
            for (int partition : partitions) {
                steps.add(Step.send(state.partition(partition).toString(), state.newValue(partition)));
            }
            state.history().add(process, Type.INVOKE, Function.SEND, steps);
            long sentNanos = System.nanoTime();
            try {
                for (int i = 0; i < count; i++) {
                    int noiseBytes = random.nextInt(options.maxRecordBytes - Payload.MIN_BYTES + 1);
                    byte[] value = Payload.of(steps.get(i).value(), process, noiseBytes, random);
                    responses.add(producer.send(state.record(partitions[i], value), (metadata, failure) -> {
                        if (failure == null) {
                            acknowledged.increment();
                            acknowledgements.add(metadata.partition(), sentNanos);
                        }
                    }));
                }
            } catch (KafkaException | IllegalStateException e) {
                if (!state.isAborted() && (options.isSteady || e instanceof IllegalStateException)) {
                    throw e;
                }
                failed(e);
            }
        }

        void complete() {
            for (int i = 0; i < responses.size(); i++) {
                long offset = offset(responses.get(i));
                state.acknowledged(partitions[i], offset + 1);
                steps.set(i, Step.send(steps.get(i).key(), offset, steps.get(i).value()));
            }
            state.history().add(process, error.isEmpty() ? Type.OK : Type.INFO, Function.SEND, steps, List.of(), error);
        }

        void failed(Throwable cause) {
            error = String.valueOf(cause);
            state.failed("producer", cause);
        }

        /** Waits; the producer's delivery time-out bounds it. */
        long offset(Future<RecordMetadata> response) {
            try {
                RecordMetadata metadata = response.get();
                if (options.isSteady && !metadata.hasOffset()) {
                    state.problem("a record was acknowledged without an offset");
                }
                return metadata.hasOffset() ? metadata.offset() : Step.UNKNOWN;
            } catch (ExecutionException e) {
                failed(e.getCause() == null ? e : e.getCause());
            } catch (InterruptedException e) {
                failed(e);
                Thread.currentThread().interrupt();
            }
            return Step.UNKNOWN;
        }
    }
}
