// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.calls.EnvelopeCalls;
import io.freshet.zones.calls.MonitoredCalls;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import io.freshet.zones.map.ClientZones;
import io.freshet.zones.map.LiveZoneSettings;
import io.freshet.zones.map.Routes;
import io.freshet.zones.map.ZoneMaps;
import io.freshet.zones.meter.ZoneBytes;
import io.freshet.zones.quota.OwnerQuotas;
import io.freshet.zones.read.ReadPart;
import io.freshet.zones.relay.Relays;
import io.freshet.zones.route.ZoneRouting;
import io.freshet.zones.traffic.ClientMeter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;

/** Serves clients from brokers of their own availability zone, and counts the bytes that still cross zones. */
public final class ZonesFeature implements Feature {
    /** Started in this order, so a fetch passes the meter, routing and the reader. {@link FeatureStage} orders them for produce. */
    private static final List<Function<ZoneContext, ZonePart>> PARTS =
            List.of(Relays::new, ReadPart::start, ZoneRouting::new, ClientMeter::start, OwnerQuotas::start);

    private final Deque<ZonePart> started = new ArrayDeque<>();

    private ZonesFeature() {}

    public static Feature start(FeatureContext broker) {
        ZonesFeature feature = new ZonesFeature();
        String interBrokerListener = broker.config().brokerPeers().name();
        LiveZoneSettings settings = new LiveZoneSettings(
                broker.config().kafka(), interBrokerListener, broker.metadata().image());
        broker.metadata().addListener(settings);
        ZoneMaps maps = new ZoneMaps(broker.metadata()::image);
        EnvelopeCalls calls = new EnvelopeCalls(broker);
        feature.started.push(calls::close);
        ZoneContext context = new ZoneContext(
                broker,
                broker.config().kafka().rack().orElse(""),
                settings,
                maps,
                new Routes(
                        broker.config().nodeId(),
                        broker.metadata()::image,
                        maps,
                        settings,
                        broker.services().clock()),
                new MonitoredCalls(calls, broker.services().scheduler()),
                new ZoneBytes(broker.services().meters()));
        PARTS.forEach(part -> feature.started.push(part.apply(context)));
        ClientZones clients = new ClientZones(maps, settings, interBrokerListener);
        UnaryOperator<RequestHandler> zoning =
                next -> request -> next.handle(withZone(request, clients.zoneOf(request)));
        broker.topics().produceStages().accept(FeatureStage.CLIENT_ZONE, zoning);
        for (ApiKeys api : List.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.METADATA)) {
            broker.endpoints().kafka().wrap(api, zoning);
        }
        return feature;
    }

    private static KafkaRequest withZone(KafkaRequest request, String zone) {
        return zone.isEmpty()
                ? request
                : new DelegatingRequest(request) {
                    @Override
                    public String clientZone() {
                        return zone;
                    }
                };
    }

    @Override
    public void close() {
        started.forEach(ZonePart::close);
    }
}
