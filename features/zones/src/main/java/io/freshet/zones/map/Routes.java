// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.config.ZoneSettings;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Decides which broker serves a partition to a client. Thread-safe. */
public final class Routes {
    /** Twice the default interval at which clients refresh their metadata. */
    private static final long FORMER_PROXY_NANOS = MINUTES.toNanos(10);

    private static final short KAFKAJS_PRODUCE_VERSION = 7;

    private final int nodeId;
    private final Supplier<MetadataImage> image;
    private final Supplier<ZoneMap> map;
    private final Supplier<ZoneSettings> settings;
    private final Clock clock;

    /** Fewer than the four attempts that some producers make by default. */
    private final Redirects byConnection = new Redirects(3, Long.MAX_VALUE);

    /** For clients that reconnect after each error. The limit is higher because several clients can share an address and an ID. */
    private final Redirects byClient = new Redirects(12, Long.MAX_VALUE);

    /** A preferred read replica is not an error, and a metadata refresh does not replace it, so it is offered again. */
    private final Redirects byRack = new Redirects(20, SECONDS.toNanos(10));

    private volatile Phase phase = Phase.OFF;
    private volatile long turnedOffNanos;

    private enum Phase {
        OFF,
        ON,
        RECENTLY_ON
    }

    private record Key(Object client, TopicPartition partition) {}

    /** A zone map equals only itself. */
    private record Cause(ZoneMap map, int settingsIdentity, int leaderEpoch) {}

    public Routes(
            int nodeId,
            Supplier<MetadataImage> image,
            Supplier<ZoneMap> map,
            Supplier<ZoneSettings> settings,
            Clock clock) {
        this.nodeId = nodeId;
        this.image = image;
        this.map = map;
        this.settings = settings;
        this.clock = clock;
    }

    /** Whether clients are sent to proxies. */
    public boolean isOn() {
        return settings.get().routing() != ZoneSettings.Routing.OFF;
    }

    /** Whether any route can be other than {@link Route#LOCAL}. That remains so for a while after routing is turned off. */
    public boolean isEnabled() {
        if (isOn()) {
            if (phase != Phase.ON) {
                phase = Phase.ON;
            }
            return true;
        }
        return phase != Phase.OFF && wasRecentlyOn();
    }

    private synchronized boolean wasRecentlyOn() {
        if (phase == Phase.ON) {
            turnedOffNanos = clock.nanoTime();
            phase = Phase.RECENTLY_ON;
        } else if (clock.nanoTime() - turnedOffNanos > FORMER_PROXY_NANOS) {
            phase = Phase.OFF;
        }
        return phase != Phase.OFF;
    }

    /**
     * Counts a request at the wrong broker, so that a client that keeps returning is eventually served.
     *
     * @param zone the request's {@link KafkaRequest#clientZone}, or else a fetch's rack; may be empty
     */
    public Route of(KafkaRequest request, String zone, TopicPartition partition) {
        PartitionRegistration known = isEnabled() ? withLiveOwner(partition) : null;
        if (known == null) {
            return Route.LOCAL;
        }
        int owner = known.leader;
        if (request.body() instanceof ProduceRequest produce && produce.acks() == 0) {
            // The producer would not learn of an error, so its records would be lost.
            boolean isRelayed = owner != nodeId && (!zone.isEmpty() || isProxyOf(owner));
            return isRelayed ? new Route(Route.Kind.PROXY, owner) : Route.LOCAL;
        }
        if (owner != nodeId && mayKeepPreferredReplica(request, zone)) {
            return new Route(Route.Kind.PROXY, owner);
        }
        if (!isOn()) {
            return Route.LOCAL;
        }
        int serving = brokerFor(owner, zone, request.listenerName());
        if (owner == nodeId) {
            return serving != nodeId
                            && !mayLoseRedirectedRecords(request)
                            && mayRedirect(request, zone, partition, known)
                    ? new Route(Route.Kind.REDIRECT, serving)
                    : Route.LOCAL;
        }
        return serving == nodeId || (isProxyOf(owner) && !mayRedirect(request, zone, partition, known))
                ? new Route(Route.Kind.PROXY, owner)
                : Route.LOCAL;
    }

    /**
     * Before version 2.1, librdkafka stays with a preferred read replica for five minutes, even if every fetch fails, unless the leader
     * changes. Any broker in the consumer's rack therefore serves it, as a follower would in Kafka.
     */
    private boolean mayKeepPreferredReplica(KafkaRequest request, String zone) {
        return request.clientZone().isEmpty()
                && !zone.isEmpty()
                && zone.equals(map.get().zoneOf(nodeId))
                && !isJavaClient(request);
    }

    /**
     * When kafkajs retries a send, it skips the brokers that have already responded, and reports success. The proxy is usually one of
     * them. kafkajs does not identify itself, so this covers all producers of its age; they move at their next metadata refresh.
     */
    private static boolean mayLoseRedirectedRecords(KafkaRequest request) {
        return request.body() instanceof ProduceRequest
                && request.header().apiVersion() <= KAFKAJS_PRODUCE_VERSION
                && request.context().clientInformation.equals(ClientInformation.EMPTY);
    }

    private boolean mayRedirect(
            KafkaRequest request, String zone, TopicPartition partition, PartitionRegistration known) {
        Cause cause = new Cause(map.get(), System.identityHashCode(settings.get()), known.leaderEpoch);
        Key connection = new Key(request.connectionId(), partition);
        long nowNanos = request.receivedNanos();
        if (known.leader == nodeId && !zone.equals(request.clientZone())) {
            return byRack.allows(connection, cause, nowNanos);
        }
        return byConnection.allows(connection, cause, nowNanos)
                && byClient.allows(new Key(clientKey(request), partition), cause, nowNanos);
    }

    public static boolean isJavaClient(KafkaRequest request) {
        return request.context().clientInformation.softwareName().equals("apache-kafka-java");
    }

    /** A hash of the client's address and ID, which is the same on all brokers. */
    public static long clientKey(KafkaRequest request) {
        return ((long) request.clientAddress().hashCode() << Integer.SIZE)
                | Integer.toUnsignedLong(Objects.hashCode(request.header().clientId()));
    }

    /** Null if the partition does not exist, or its owner is fenced or gone. */
    public @Nullable PartitionRegistration withLiveOwner(TopicPartition partition) {
        MetadataImage current = image.get();
        TopicImage topic = current.topics().getTopic(partition.topic());
        PartitionRegistration known = topic == null ? null : topic.partitions().get(partition.partition());
        BrokerRegistration owner = known == null ? null : current.cluster().broker(known.leader);
        return owner == null || owner.fenced() ? null : known;
    }

    /** {@link ZoneMap#brokerFor}, but the owner if the proxy does not have the client's listener. */
    public int brokerFor(int ownerId, String zone, String listener) {
        int proxyId = map.get().brokerFor(ownerId, zone);
        BrokerRegistration proxy =
                proxyId == ownerId ? null : image.get().cluster().broker(proxyId);
        return proxy != null && proxy.listeners().containsKey(listener) ? proxyId : ownerId;
    }

    /** Whether this broker is the proxy of another broker. */
    public boolean isProxyOf(int ownerId) {
        ZoneMap current = map.get();
        return ownerId != nodeId && current.brokerFor(ownerId, current.zoneOf(nodeId)) == nodeId;
    }
}
