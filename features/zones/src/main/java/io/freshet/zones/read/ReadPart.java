// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.fetch.FetchRouter;
import io.freshet.broker.fetch.FetchSource;
import io.freshet.broker.fetch.LocalSource;
import io.freshet.broker.fetch.RequestedPartition;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import io.freshet.zones.map.Route;
import io.freshet.zones.meter.ZoneBytes;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Connects both ends of zone readers to the broker, and routes the partitions of each fetch. */
public final class ReadPart implements ZonePart, FetchRouter {
    private static final int THREADS = 3;
    /** Never reached: at most one task per slot in flight waits, and one for each end. */
    private static final int QUEUE_LENGTH = 256;

    private static final long MAX_CACHE_BYTES = 256 << 20;

    private final ZoneContext context;
    private final FeatureContext broker;
    /** Its threads start with the first task. */
    private final ExecutorService executor = Threads.pool("freshet-zone-read", THREADS, QUEUE_LENGTH);

    private final OwnerService owner;
    /** Null on a broker without a rack, which is never a proxy. */
    private final @Nullable ZoneReader reader;

    private ReadPart(ZoneContext context) {
        this.context = context;
        this.broker = context.broker();
        this.owner = new OwnerService(new OwnerService.Parts(
                broker.storage().brokerEpoch(),
                context.calls(),
                key -> broker.topics()
                        .partitions()
                        .log(key.id().topicPartition())
                        .filter(key::matches)
                        .map(OwnedPartition::new),
                (lane, readerId) -> broker.storage()
                        .streams()
                        .expectReaders(lane, context.map().get().zoneOf(readerId)),
                broker.topics().mayServe(),
                broker.topics().holdsLease(),
                broker.services().clock(),
                broker.services().scheduler(),
                executor));
        this.reader = context.zone().isEmpty() ? null : startReader();
    }

    public static ZonePart start(ZoneContext context) {
        ReadPart part = new ReadPart(context);
        context.broker().topics().fetchRouter().accept(part);
        return part;
    }

    private ZoneReader startReader() {
        ZoneReader started = new ZoneReader(new ZoneReader.Parts(
                broker.config().nodeId(),
                context.zone(),
                context.calls(),
                broker.storage().walStores(),
                brokerId -> broker.metadata().manifests().wals(brokerId),
                broker.storage().streams().segmentReader(),
                broker.services().clock(),
                broker.services().scheduler(),
                executor,
                broker.services().meters(),
                () -> context.settings().get().isStrict(),
                Math.min(MAX_CACHE_BYTES, Runtime.getRuntime().maxMemory() / 8),
                new Meter(context)));
        broker.metadata().addListener((delta, image) -> {
            if (delta.topicsDelta() != null) {
                started.retain((ownerId, key) -> isCurrent(broker.metadata().image(), ownerId, key));
            }
        });
        return started;
    }

    private record Meter(ZoneContext context) implements ZoneReader.TailBytes {
        @Override
        public void received(int ownerId, long bytes) {
            String from = context.map().get().zoneOf(ownerId);
            if (!from.equals(context.zone())) {
                context.bytes().crossed(ZoneBytes.Kind.TAIL, from, context.zone(), bytes);
            }
        }

        @Override
        public void receivedFromReplica(String rack, long bytes) {
            context.bytes().crossed(ZoneBytes.Kind.TAIL, context.map().get().zoneNamed(rack), context.zone(), bytes);
        }

        @Override
        public void slotRequested(boolean isMainStore) {
            context.bytes().storeRead(isMainStore ? ZoneBytes.Kind.TAIL : ZoneBytes.Kind.WAL);
        }
    }

    private static boolean isCurrent(MetadataImage image, int ownerId, PartitionKey key) {
        PartitionRegistration known =
                image.topics().getPartition(key.id().topicId(), key.id().partition());
        return known != null && known.leader == ownerId && known.leaderEpoch == key.leaderEpoch();
    }

    @Override
    public FetchSource open(
            KafkaRequest request, RequestedPartition wanted, Function<RequestedPartition, LocalSource> local) {
        if (!context.routes().isEnabled()) {
            return local.apply(wanted);
        }
        boolean hasZone = !request.clientZone().isEmpty();
        String zone = hasZone
                ? request.clientZone()
                : context.map().get().zoneNamed(((FetchRequest) request.body()).rackId());
        Route route = context.routes().of(request, zone, wanted.id().topicPartition());
        if (route.kind() == Route.Kind.PROXY && reader != null) {
            return openRemote(reader, route.brokerId(), wanted);
        }
        LocalSource source = local.apply(wanted);
        if (route.kind() != Route.Kind.REDIRECT) {
            return source;
        }
        if (hasZone) {
            throw new NotLeaderOrFollowerException(
                    "Broker " + route.brokerId() + " serves this zone; refresh the metadata");
        }
        return source.redirectTo(route.brokerId());
    }

    private FetchSource openRemote(ZoneReader from, int ownerId, RequestedPartition wanted) {
        TopicImage topic =
                broker.metadata().image().topics().getTopic(wanted.id().topic());
        PartitionRegistration known =
                topic == null ? null : topic.partitions().get(wanted.id().partition());
        if (topic == null || known == null || known.leader != ownerId) {
            throw OwnerLink.moved();
        }
        TopicIdPartition id = new TopicIdPartition(topic.id(), wanted.id().topicPartition());
        LedPartitions.checkView(id, known.leaderEpoch, wanted.id().topicId(), wanted.fetch().currentLeaderEpoch);
        TopicTraffic traffic = broker.topics().traffic().count(id);
        boolean isOtherZone = !context.map().get().zoneOf(ownerId).equals(context.zone());
        return from.open(
                ownerId,
                new PartitionKey(id, known.leaderEpoch),
                wanted.isReadCommitted(),
                wanted.fetch().lastFetchedEpoch.map(OptionalInt::of).orElse(OptionalInt.empty()),
                (bytes, lateBytes, error) -> {
                    traffic.fetched(bytes, lateBytes, error);
                    if (bytes > 0 && isOtherZone) {
                        context.bytes().proxied(ZoneBytes.Kind.FETCH, bytes);
                    }
                });
    }

    @Override
    public void close() {
        owner.close();
        if (reader != null) {
            reader.close();
        }
        Threads.stop(executor, Duration.ofSeconds(5));
    }
}
