// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.produce.AppendTargets;
import io.freshet.broker.produce.ProduceHandler;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.tests.sim.ProcessStorage;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.zones.map.Route;
import io.freshet.zones.map.Routes;
import io.freshet.zones.map.ZoneMap;
import io.freshet.zones.map.ZoneMaps;
import io.freshet.zones.relay.ProduceRelay;
import io.freshet.zones.relay.ProduceSplit;
import io.freshet.zones.relay.Relay;
import io.freshet.zones.relay.RelayObserver;
import io.freshet.zones.relay.RelayParts;
import io.freshet.zones.relay.RelayPolicy;
import io.freshet.zones.relay.RelayReceiver;
import io.freshet.zones.relay.RelaySweeper;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** One registration's real handlers of Produce and Fetch, with its routes, relay and zone reader, wired as in the shipped broker. */
final class ZoneBroker implements FeatureLoad.BrokerPart {
    private static final long SWEEP_PERIOD_MS = 15_000;

    private final Member member;
    private final SimProcess process;
    private final ProcessStorage storage;
    private final ZoneMaps maps;
    private final Routes routes;
    private final SimCalls calls;
    private final Relay relay;
    private final RelayReceiver receiver;
    private final RequestHandler produces;
    private final ZoneFetches fetches;
    private final Cancellable sweeps;

    private final List<SimRequest> unfinished = new ArrayList<>();

    /** Requests of which nothing was appended here, so that no tail may hold their frames. */
    private final List<SimRequest> onlyRelayed = new ArrayList<>();

    private int localRequests;
    private boolean isClosed;

    ZoneBroker(
            WholeCluster cluster,
            ZoneLoad zones,
            Member member,
            ProcessStorage storage,
            Partitions partitions,
            TransactionVerifier verifier) {
        this.member = member;
        this.process = member.run().process();
        this.storage = storage;
        this.maps = new ZoneMaps(this::image);
        this.routes = new Routes(member.id(), this::image, maps, zones::settings, process);
        this.calls = new SimCalls(cluster, member.run(), zones.audit().watch(partitions));
        RequestHandler ordinary = zones.audit().acknowledging(member, partitions, produceHandler(partitions, verifier));
        RelayParts parts = new RelayParts(
                member.id(),
                member.brokerEpoch(),
                calls,
                storage.objects(),
                process,
                process,
                process.pool(),
                1 << member.run().random().between(15, 22));
        RelayPolicy policy =
                new RelayPolicy(zones.settings().isStrict(), zones.settings().relayLingerMs());
        RequestHandler relayed = zones.sabotage().relayed(ordinary, process);
        this.relay = new Relay(parts, () -> policy, new Counts(cluster));
        this.receiver = new RelayReceiver(parts, message -> ProduceRelay.serve(message, relayed, process));
        this.produces =
                new ProduceRelay(member.id(), relay, new Topics(), Permissions.ALL, (owner, bytes) -> {}, request -> {
                    localRequests++;
                    ordinary.handle(request);
                });
        this.fetches = new ZoneFetches(cluster, zones, member, storage, partitions, this);
        this.sweeps = process.scheduleRepeatedly(SWEEP_PERIOD_MS, () -> sweep(process));
    }

    private ProduceHandler produceHandler(Partitions partitions, TransactionVerifier verifier) {
        ProduceHandler handler = new ProduceHandler(
                new AppendTargets(
                        new LedPartitions<>(partitions::log, this::image, member::mayServe, member::mayServe),
                        partitions::isArriving),
                verifier,
                () -> true,
                process,
                process,
                new RequestWaits(process),
                storage.meters(),
                Permissions.ALL);
        storage.streams().addOverloadListener(handler::overloaded);
        member.moving().addListener(handler::moving);
        return handler;
    }

    private final class Topics implements ProduceSplit.Topics {
        @Override
        public @Nullable String nameOf(Uuid topicId) {
            TopicImage topic = image().topics().getTopic(topicId);
            return topic == null ? null : topic.name();
        }

        @Override
        public int partitionCount(String topic) {
            TopicImage known = image().topics().getTopic(topic);
            return known == null ? 0 : known.partitions().size();
        }

        @Override
        public Route route(KafkaRequest request, TopicPartition partition) {
            return ZoneBroker.this.route(request, partition);
        }

        @Override
        public int maxBatchBytes(String topic) {
            return Integer.MAX_VALUE;
        }
    }

    private record Counts(WholeCluster cluster) implements RelayObserver {
        @Override
        public void sentByNetwork(int ownerId, long recordBytes) {
            cluster.storage().counts.add("relay uses the network");
        }

        @Override
        public void objectWritten() {
            cluster.storage().counts.add("relay writes an object");
        }

        @Override
        public void failed(Failure failure) {
            cluster.storage().counts.add("relay fails: " + failure);
        }
    }

    Route route(KafkaRequest request, TopicPartition partition) {
        return routes.of(request, request.clientZone(), partition);
    }

    /** Null while the node accepts no connections. */
    static @Nullable ZoneBroker of(WholeCluster cluster, int brokerId) {
        RealStorage broker = cluster.serving(brokerId);
        return broker == null ? null : (ZoneBroker) broker.feature();
    }

    MetadataImage image() {
        return member.run().quorum().image();
    }

    ZoneMap map() {
        return maps.get();
    }

    SimProcess process() {
        return process;
    }

    SimCalls calls() {
        return calls;
    }

    void handle(SimRequest request) {
        unfinished.removeIf(SimRequest::hasEnded);
        onlyRelayed.removeIf(earlier -> !earlier.isFrameHeld());
        unfinished.add(request);
        if (request.header().apiKey() == ApiKeys.FETCH) {
            fetches.handle(request);
            return;
        }
        int before = localRequests;
        produces.handle(request);
        if (localRequests == before) {
            onlyRelayed.add(request);
        }
    }

    @Override
    public void onImage(MetadataImage image) {
        fetches.onImage(image);
    }

    void sweep(Clock clock) {
        new RelaySweeper(storage.objects(), clock).sweep();
    }

    /** What the broker still holds for its clients and for other brokers; null if nothing. */
    @Nullable
    String whatIsHeld() {
        long requests = unfinished.stream().filter(each -> !each.hasEnded()).count();
        long frames = onlyRelayed.stream().filter(SimRequest::isFrameHeld).count();
        if (requests + frames + relay.heldBytes() + receiver.heldBytes() + fetches.subscriptions() == 0) {
            return null;
        }
        return member + " holds " + requests + " requests, " + frames + " frames, " + relay.heldBytes()
                + " bytes as a relay, " + receiver.heldBytes() + " relayed bytes as an owner, and "
                + fetches.subscriptions() + " subscriptions";
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        sweeps.cancel();
        fetches.close();
        relay.stop();
        calls.close();
    }
}
