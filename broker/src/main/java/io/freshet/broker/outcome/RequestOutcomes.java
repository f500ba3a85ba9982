// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.partition.LastFailure;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.protocol.RequestHandler;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees every request for a partition or coordinator and its response, so no handler has to report a failure. Handlers only add causes,
 * through {@link KafkaRequest#watch}. Thread-safe.
 */
public final class RequestOutcomes {
    public static final long PERIOD_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RequestOutcomes.class);

    private final FailureStreaks streaks;
    private final Clock clock;
    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1));
    private volatile List<FailingPartition> failing = List.of();

    public RequestOutcomes(
            int nodeId,
            Supplier<MetadataImage> image,
            Function<TopicPartition, Optional<LastFailure>> lastFailures,
            Clock clock,
            MeterRegistry meters) {
        this.streaks = new FailureStreaks(nodeId, image, lastFailures, clock);
        this.clock = clock;
        Gauge.builder("freshet.partitions.failing", () -> failing.size()).register(meters);
    }

    public RequestHandler watching(RequestHandler next) {
        return request -> {
            String coordinatorTopic = CoordinatorRequests.topicOf(request);
            if (coordinatorTopic == null
                    && !KafkaErrors.isOfRecords(request.header().apiKey())) {
                next.handle(request);
                return;
            }
            WatchedRequest watched = new WatchedRequest(request, coordinatorTopic, streaks, inFlight, clock);
            inFlight.add(watched);
            try {
                next.handle(watched);
            } catch (RuntimeException | Error e) {
                watched.failed(null, e);
                watched.finish(null, false);
                throw e;
            }
        };
    }

    /** Must be called every {@link #PERIOD_MS}, by one thread. */
    public void check() {
        long nowNs = clock.nanoTime();
        inFlight.removeIf(pending -> !pending.check(nowNs));
        List<FailingPartition> found = streaks.sweep();
        if (!found.isEmpty() && warnings.tryAcquire(nowNs)) {
            LOG.warn(
                    "{}. Failing partitions: {}; run bin/freshet status",
                    found.get(0).what(),
                    found.size());
        } else if (found.isEmpty() && !failing.isEmpty()) {
            LOG.info("Requests no longer fail");
        }
        failing = found;
    }

    public List<FailingPartition> failing() {
        return failing;
    }
}
