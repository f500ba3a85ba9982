// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fetch.FetchHandler;
import io.freshet.broker.fetch.FetchSessions;
import io.freshet.broker.fetch.FetchSource;
import io.freshet.broker.fetch.LocalSource;
import io.freshet.broker.fetch.RequestedPartition;
import io.freshet.broker.membership.AllPartitionsServed;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partitions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.tests.sim.FaultCounts;
import io.freshet.tests.sim.ProcessStorage;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.zones.map.Route;
import io.freshet.zones.read.OwnerService;
import io.freshet.zones.read.PartitionKey;
import io.freshet.zones.read.ZoneReader;
import io.micrometer.core.instrument.Gauge;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** The fetch handler of a {@link ZoneBroker}, and both ends of its zone reader. */
final class ZoneFetches {
    private final ZoneBroker broker;
    private final OwnerService owner;
    private final ZoneReader reader;
    private final FetchHandler handler;
    private final Gauge subscriptions;

    ZoneFetches(
            WholeCluster cluster,
            ZoneLoad zones,
            Member member,
            ProcessStorage storage,
            Partitions partitions,
            ZoneBroker broker) {
        SimProcess process = broker.process();
        this.broker = broker;
        BooleanSupplier served = new AllPartitionsServed(member.membership().lease(), partitions::open, process);
        this.owner = new OwnerService(new OwnerService.Parts(
                member.brokerEpoch(),
                broker.calls(),
                key -> partitions
                        .log(key.id().topicPartition())
                        .filter(key::matches)
                        .map(zones.sabotage()::owned),
                (lane, readerId) ->
                        storage.streams().expectReaders(lane, broker.map().zoneOf(readerId)),
                () -> member.mayServe() || (!member.isOver() && served.getAsBoolean()),
                member::mayServe,
                process,
                process,
                process.pool()));
        this.reader = new ZoneReader(new ZoneReader.Parts(
                member.id(),
                broker.map().zoneOf(member.id()),
                broker.calls(),
                storage.walStores(),
                brokerId -> member.run().quorum().manifests().wals(brokerId),
                storage.streams().segmentReader(),
                process,
                process,
                process.pool(),
                storage.meters(),
                zones.settings()::isStrict,
                1 << member.run().random().between(17, 22),
                new Counts(cluster.storage().counts)));
        this.subscriptions =
                storage.meters().get("freshet.zone.reader.partitions").gauge();
        this.handler = new FetchHandler(
                new LedPartitions<>(partitions::log, broker::image, member::mayServe, member::mayServe),
                FetchSessions.create(process, 0),
                process,
                FetchHandler.DEFAULT_MAX_BYTES,
                storage.meters(),
                Permissions.ALL);
        handler.route(this::open);
    }

    private record Counts(FaultCounts counts) implements ZoneReader.TailBytes {
        @Override
        public void received(int ownerId, long bytes) {
            counts.add("zone reader uses the network");
        }

        @Override
        public void slotRequested(boolean isMainStore) {
            counts.add("zone reader reads a slot");
        }
    }

    void handle(KafkaRequest request) {
        handler.handle(request);
    }

    private FetchSource open(
            KafkaRequest request, RequestedPartition wanted, Function<RequestedPartition, LocalSource> local) {
        TopicIdPartition id = wanted.id();
        Route route = broker.route(request, id.topicPartition());
        if (route.kind() == Route.Kind.LOCAL) {
            return local.apply(wanted);
        }
        if (route.kind() == Route.Kind.REDIRECT) {
            throw new NotLeaderOrFollowerException("Broker " + route.brokerId() + " serves this zone");
        }
        int leaderEpoch = broker.image().topics().getPartition(id.topicId(), id.partition()).leaderEpoch;
        LedPartitions.checkView(id, leaderEpoch, id.topicId(), wanted.fetch().currentLeaderEpoch);
        return reader.open(
                route.brokerId(),
                new PartitionKey(id, leaderEpoch),
                wanted.isReadCommitted(),
                wanted.fetch().lastFetchedEpoch.map(OptionalInt::of).orElse(OptionalInt.empty()),
                FetchSource.Counter.NONE);
    }

    void onImage(MetadataImage image) {
        reader.retain((ownerId, key) -> {
            PartitionRegistration known =
                    image.topics().getPartition(key.id().topicId(), key.id().partition());
            return known != null && known.leader == ownerId && known.leaderEpoch == key.leaderEpoch();
        });
    }

    long subscriptions() {
        return (long) subscriptions.value();
    }

    void close() {
        owner.close();
        reader.close();
    }
}
