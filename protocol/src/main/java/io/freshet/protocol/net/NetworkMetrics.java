// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.util.Objects.requireNonNull;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.RequestCounts;
import io.freshet.protocol.RequestTimes;
import io.freshet.protocol.RequestTimes.Phase;
import io.freshet.protocol.ResponseMemory;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** The {@code freshet.network.*} metrics. Safe for use by many threads. */
final class NetworkMetrics {
    /** Bounds of histograms: {@code MIN_BOUND_MS} times powers of the root of two, up to 16 s. */
    private static final int BOUNDS = 32;

    private static final double MIN_BOUND_MS = 0.35;

    private static final Phase[] PHASES = Phase.values();

    final RequestCounts<Short> versions = new RequestCounts<>();
    final RequestCounts<Errors> errorCodes = new RequestCounts<>();

    private final MeterRegistry meters;
    private final Clock clock;
    private final Map<ApiKeys, Timer> requests = new ConcurrentHashMap<>();
    private final Map<ApiKeys, DurationHistogram[]> times = new ConcurrentHashMap<>();
    private final Map<String, Counter> errors = new ConcurrentHashMap<>();
    private final Map<AuthenticationOutcome, Counter> authentications = new EnumMap<>(AuthenticationOutcome.class);
    private final Counter bytesIn;
    private final Counter bytesOut;
    private final Timer produces;
    private final Timer loopDelays;

    NetworkMetrics(
            MeterRegistry meters, ConnectionCounts connections, RequestMemory memory, RequestMemory heap, Clock clock) {
        this.meters = meters;
        this.clock = clock;
        for (AuthenticationOutcome outcome : AuthenticationOutcome.values()) {
            authentications.put(
                    outcome,
                    Counter.builder("freshet.network.logins")
                            .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                            .description("SASL authentication attempts")
                            .register(meters));
        }
        this.bytesIn = Counter.builder("freshet.network.bytes.in")
                .baseUnit("bytes")
                .description("Request bytes received, including length prefixes")
                .register(meters);
        this.bytesOut = Counter.builder("freshet.network.bytes.out")
                .baseUnit("bytes")
                .description("Response bytes written")
                .register(meters);
        this.produces = histogram(
                "freshet.network.produce",
                "Produce request latency, from receiving the complete request to writing the response");
        this.loopDelays =
                histogram("freshet.network.loop.delay", "Delay of the event loops in running scheduled tasks");
        Gauge.builder("freshet.network.connections", connections, ConnectionCounts::open)
                .description("Open connections")
                .register(meters);
        Gauge.builder("freshet.network.connections.full", connections, counts -> counts.isFull() ? 1 : 0)
                .register(meters);
        Gauge.builder("freshet.network.request.memory", memory, RequestMemory::usedBytes)
                .baseUnit("bytes")
                .description("Bytes of requests that are being read or awaiting a response")
                .register(meters);
        Gauge.builder("freshet.network.request.memory.waiting", memory, RequestMemory::waitingCount)
                .description("Connections waiting for request memory")
                .register(meters);
        Gauge.builder(
                        "freshet.network.request.memory.wait.seconds",
                        () -> Math.max(memory.longestWaitNanos(), heap.longestWaitNanos()) / 1e9)
                .register(meters);
    }

    /** Connections of one listener. */
    void countConnections(String listener, ConnectionCounts connections) {
        Gauge.builder("freshet.network.listener.connections", connections, counts -> counts.open(listener))
                .tag("listener", listener)
                .description("Open connections by listener")
                .register(meters);
    }

    void measure(ResponseMemory responses) {
        Gauge.builder("freshet.network.response.memory", responses, ResponseMemory::usedBytes)
                .baseUnit("bytes")
                .description("Memory that unsent responses keep alive")
                .register(meters);
    }

    void measureQueue(Supplier<Number> length) {
        Gauge.builder("freshet.network.request.queue", length).register(meters);
    }

    void measureIdleness(LoopIdleness idleness) {
        Gauge.builder("freshet.network.loop.idle", idleness, LoopIdleness::share)
                .strongReference(true)
                .description("Fraction of time, from 0 to 1, in which the event loops were idle")
                .register(meters);
    }

    private Timer histogram(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(bounds())
                .register(meters);
    }

    private static Duration[] bounds() {
        return IntStream.range(0, BOUNDS)
                .mapToObj(i -> Duration.ofNanos((long) (MIN_BOUND_MS * 1e6 * Math.pow(2, i / 2.0))))
                .toArray(Duration[]::new);
    }

    /** Records a completed request; {@code nanos} holds the time that it spent in each {@link Phase}. */
    void responded(RequestHeader header, long... nanos) {
        ApiKeys api = header.apiKey();
        // ApiVersions has a response for any version, which must not create a counter for each.
        versions.add(api, header.isApiVersionSupported() ? header.apiVersion() : api.oldestVersion(), 1);
        long total = nanos[Phase.TOTAL.ordinal()];
        requests(api).record(total, TimeUnit.NANOSECONDS);
        if (api == ApiKeys.PRODUCE) {
            produces.record(total, TimeUnit.NANOSECONDS);
        }
        DurationHistogram[] counts = times.get(api);
        if (counts == null) {
            counts = times.computeIfAbsent(
                    api,
                    key -> Stream.generate(() -> new DurationHistogram(clock.nanoTime()))
                            .limit(PHASES.length)
                            .toArray(DurationHistogram[]::new));
        }
        for (int i = 0; i < PHASES.length; i++) {
            counts[i].add(nanos[i]);
        }
    }

    void countErrors(AbstractResponse response) {
        if (response instanceof AlterConfigsResponse configs) {
            // Its errorCounts() throws if the request repeated a resource.
            configs.data()
                    .responses()
                    .forEach(result -> errorCodes.add(response.apiKey(), Errors.forCode(result.errorCode()), 1));
        } else {
            response.errorCounts().forEach((error, count) -> errorCodes.add(response.apiKey(), error, count));
        }
    }

    /** See {@link io.freshet.protocol.KafkaServer#requestTimes}. */
    List<RequestTimes> times(long nowNs) {
        double[] shares = RequestTimes.shares();
        List<RequestTimes> found = new ArrayList<>();
        times.forEach((api, counts) -> {
            for (Phase phase : PHASES) {
                double[] quantiles = counts[phase.ordinal()].quantiles(shares, nowNs);
                if (quantiles.length > 0) {
                    found.add(new RequestTimes(api.name, phase, quantiles, counts[phase.ordinal()].summary()));
                }
            }
        });
        return found;
    }

    long produceCount() {
        return produces.count();
    }

    /** An event loop came {@code nanos} too late to what was due. */
    void loopDelayed(long nanos) {
        loopDelays.record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer requests(ApiKeys api) {
        return requests.computeIfAbsent(
                api,
                key -> Timer.builder("freshet.network.requests")
                        .tag("api", key.name)
                        .description("Request latency, from receiving the complete request to writing the response")
                        .register(meters));
    }

    void received(int frameBytes) {
        bytesIn.increment(frameBytes + (double) Integer.BYTES);
    }

    void sent(long bytes) {
        bytesOut.increment(bytes);
    }

    /** Counts a connection that ended, or a request that failed, for {@code reason}, a word from a small fixed set. */
    void error(String reason) {
        errors.computeIfAbsent(
                        reason,
                        key -> Counter.builder("freshet.network.errors")
                                .tag("reason", key)
                                .description("Rejected or failed connections and failed requests")
                                .register(meters))
                .increment();
    }

    void recordAuthentication(AuthenticationOutcome outcome) {
        requireNonNull(authentications.get(outcome)).increment();
    }
}
