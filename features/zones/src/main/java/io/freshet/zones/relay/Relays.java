// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.zones.config.ZoneSettings;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import io.freshet.zones.map.Route;
import io.freshet.zones.meter.ZoneBytes;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects both ends of the relay to a broker. Its threads start with the first relayed request. */
public final class Relays implements ZonePart {
    private static final Logger LOG = LoggerFactory.getLogger(Relays.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);
    private static final long SWEEP_PERIOD_MS = TimeUnit.MINUTES.toMillis(5);
    /** The queue holds at most one task per broker. */
    private static final int MAX_QUEUED_TASKS = 4_096;

    private final ZoneContext context;
    private final FeatureContext broker;
    private final ExecutorService threads;
    private final Relay relay;
    private final Scheduler.Cancellable sweeps;
    private volatile boolean wasEnabled;

    public Relays(ZoneContext context) {
        this.context = context;
        this.broker = context.broker();
        this.threads = Threads.pool(
                "freshet-relay", Math.max(2, Runtime.getRuntime().availableProcessors() / 2), MAX_QUEUED_TASKS);
        RelayParts parts = new RelayParts(
                broker.config().nodeId(),
                broker.storage().brokerEpoch(),
                context.calls(),
                broker.storage().store(),
                broker.services().clock(),
                broker.services().scheduler(),
                threads,
                KafkaServerConfig.Limits.defaults().requestMemoryBytes() / 4);
        RelayObserver meters = new Meters();
        this.relay = new Relay(parts, this::policy, meters);
        broker.topics().produceStages().accept(FeatureStage.RELAY, ordinary -> {
            new RelayReceiver(parts, message -> ProduceRelay.serve(message, ordinary, parts.clock()), meters);
            return new ProduceRelay(
                    parts.brokerId(),
                    relay,
                    new CurrentTopics(),
                    broker.endpoints().permissions(),
                    this::countRelayed,
                    ordinary);
        });
        if (context.zone().isEmpty()) {
            this.sweeps = () -> {};
        } else {
            this.sweeps = parts.scheduler().scheduleRepeatedly(SWEEP_PERIOD_MS, this::sweep);
            Gauge.builder("freshet.zone.relay.held.bytes", relay::heldBytes)
                    .register(broker.services().meters());
        }
    }

    /** A former relay may still receive requests for an owner in its own zone. */
    private void countRelayed(int ownerId, int recordBytes) {
        if (!context.map().get().zoneOf(ownerId).equals(context.zone())) {
            context.bytes().proxied(ZoneBytes.Kind.PRODUCE, recordBytes);
        }
    }

    private RelayPolicy policy() {
        ZoneSettings settings = context.settings().get();
        return new RelayPolicy(settings.isStrict(), settings.relayLingerMs());
    }

    /** The live broker with a rack and the lowest ID sweeps for all. */
    private void sweep() {
        wasEnabled |= context.routes().isEnabled();
        boolean isFirst = broker.metadata().image().cluster().brokers().values().stream()
                .filter(other -> !other.fenced() && other.rack().isPresent())
                .noneMatch(other -> other.id() < broker.config().nodeId());
        if (wasEnabled && isFirst) {
            new RelaySweeper(broker.storage().store(), broker.services().clock())
                    .sweep()
                    .exceptionally(error -> {
                        LOG.warn("Failed to delete old relay objects; the next sweep retries: {}", error.toString());
                        return null;
                    });
        }
    }

    @Override
    public void close() {
        sweeps.cancel();
        threads.shutdown(); // callers run the remaining tasks themselves
        try {
            Waiting.on("The relayed produce requests", STOP_TIMEOUT, relay.stop());
        } catch (FreshetException e) {
            LOG.info("Shutting down while relayed produce requests are in flight; their clients will retry", e);
        }
        Threads.stop(threads, STOP_TIMEOUT);
    }

    private final class CurrentTopics implements ProduceSplit.Topics {
        @Override
        public boolean hasRoutes() {
            return context.routes().isEnabled();
        }

        @Override
        public @Nullable String nameOf(Uuid topicId) {
            TopicImage topic = broker.metadata().image().topics().getTopic(topicId);
            return topic == null ? null : topic.name();
        }

        @Override
        public int partitionCount(String topic) {
            TopicImage known = broker.metadata().image().topics().getTopic(topic);
            return known == null ? 0 : known.partitions().size();
        }

        @Override
        public Route route(KafkaRequest request, TopicPartition partition) {
            return context.routes().of(request, request.clientZone(), partition);
        }

        @Override
        public boolean isUnresponsive(int ownerId) {
            return context.calls().isUnresponsive(ownerId);
        }

        @Override
        public int maxBatchBytes(String topic) {
            return broker.topics().configs().apply(topic).maxMessageSize();
        }
    }

    private final class Meters implements RelayObserver {
        @Override
        public void sentByNetwork(int ownerId, long recordBytes) {
            context.bytes()
                    .crossed(
                            ZoneBytes.Kind.RELAY,
                            context.zone(),
                            context.map().get().zoneOf(ownerId),
                            recordBytes);
        }

        @Override
        public void objectWritten() {
            context.bytes().storeWrite(ZoneBytes.Kind.RELAY);
        }

        @Override
        public void rangeRead() {
            context.bytes().storeRead(ZoneBytes.Kind.RELAY);
        }

        @Override
        public void failed(Failure failure) {
            broker.services()
                    .meters()
                    .counter(
                            "freshet.zone.relay.errors",
                            "reason",
                            failure.name().toLowerCase(Locale.ROOT))
                    .increment();
        }
    }
}
