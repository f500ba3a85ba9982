// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.metrics;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts requests by operation: {@code freshet.objectstore.requests{op,outcome}} (outcome: {@code ok} or the error's
 * kind), {@code freshet.objectstore.bytes{op}} of successful requests, {@code freshet.objectstore.latency{op}} of all
 * requests and {@code freshet.objectstore.retries{op}}. A request is one try, as a store bills it. Safe for use by many
 * threads.
 */
public final class RequestMeter {
    private final MeterRegistry registry;
    private final Clock clock;
    private final List<Tag> tags;
    private final ConcurrentHashMap<String, Counter> requests = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Counter> bytes = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Counter> retries = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Timer> latencies = new ConcurrentHashMap<>();

    public RequestMeter(MeterRegistry registry, Clock clock) {
        this(registry, clock, List.of());
    }

    /** Counts as {@code freshet.wal.store.*}, with the tag {@code store}. */
    public static RequestMeter ofWalStore(MeterRegistry registry, Clock clock, String store) {
        return new RequestMeter(registry, clock, List.of(Tag.of("store", store)));
    }

    private RequestMeter(MeterRegistry registry, Clock clock, List<Tag> tags) {
        this.tags = tags;
        this.registry = registry;
        this.clock = clock;
    }

    /** Runs {@code request} and counts it when it completes; {@code sizeBytes} counts only if it succeeds. */
    public <T> CompletableFuture<T> measure(String op, long sizeBytes, Supplier<CompletableFuture<T>> request) {
        long startNanos = clock.nanoTime();
        return request.get().whenComplete((result, error) -> {
            latency(op).record(clock.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
            if (error == null) {
                requests(op, "ok").increment();
                bytes(op).increment(sizeBytes);
            } else {
                String kind = FreshetException.of(error).kind().name();
                requests(op, kind.toLowerCase(Locale.ROOT)).increment();
            }
        });
    }

    /** Counts a request that was sent for a call besides the one that {@link #measure} counts for it. */
    public void countFurther(String op) {
        requests(op, "ok").increment();
    }

    /** Counts one repetition of {@code op}. */
    public void countRetry(String op) {
        retries.computeIfAbsent(
                        op,
                        o -> Counter.builder(isWalStore() ? "freshet.wal.store.retries" : "freshet.objectstore.retries")
                                .description("Retried requests to " + subject())
                                .tags(tags)
                                .tag("op", o)
                                .register(registry))
                .increment();
    }

    private boolean isWalStore() {
        return !tags.isEmpty();
    }

    private String subject() {
        return isWalStore() ? "a WAL store" : "the object store";
    }

    private Counter requests(String op, String outcome) {
        return requests.computeIfAbsent(
                op + '/' + outcome,
                k -> Counter.builder(isWalStore() ? "freshet.wal.store.requests" : "freshet.objectstore.requests")
                        .description("Requests to " + subject())
                        .tags(tags)
                        .tag("op", op)
                        .tag("outcome", outcome)
                        .register(registry));
    }

    private Counter bytes(String op) {
        return bytes.computeIfAbsent(
                op,
                o -> Counter.builder(isWalStore() ? "freshet.wal.store.bytes" : "freshet.objectstore.bytes")
                        .description("Bytes of successful requests to " + subject())
                        .tags(tags)
                        .baseUnit("bytes")
                        .tag("op", o)
                        .register(registry));
    }

    private Timer latency(String op) {
        return latencies.computeIfAbsent(
                op,
                o -> Timer.builder(isWalStore() ? "freshet.wal.store.latency" : "freshet.objectstore.latency")
                        .description("Latency of requests to " + subject())
                        .tags(tags)
                        .tag("op", o)
                        .register(registry));
    }
}
