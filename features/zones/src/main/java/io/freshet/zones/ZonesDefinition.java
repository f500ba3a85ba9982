// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.MetricGroup;
import io.freshet.broker.feature.ClientRouting;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.metadata.FreshetVersion;
import io.freshet.zones.config.ZoneSettings;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;

/** Serves clients from brokers of their own availability zone. */
public final class ZonesDefinition implements FeatureDefinition {

    @Override
    public Feature start(FeatureContext context) {
        context.shared()
                .provide(
                        ClientRouting.class, image -> isRouting(context.config().kafka(), image));
        return ZonesFeature.start(context);
    }

    private static boolean isRouting(AbstractConfig file, MetadataImage image) {
        var dynamic = image.configs().configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, ""));
        return FreshetVersion.of(image) >= FreshetVersion.ZONES
                && ZoneSettings.of(file, dynamic).routing() != ZoneSettings.Routing.OFF;
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        ZoneSettings.addTo(keys);
    }

    @Override
    public Set<String> dynamicKeys() {
        return ZoneSettings.NAMES;
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(MetricGroup.of("Zones", """
                freshet_zone_bytes_total | kind, from, to | Record bytes sent over the network between zones: `produce` and `fetch` between a client and a broker, `relay` and `tail` between brokers. A client without a zone is `unknown`. Only brokers with `broker.rack` report zone metrics
                freshet_zone_routing_enabled | | 1 while `zone.routing` is in effect on this broker
                freshet_zone_proxied_bytes_total | kind | Record bytes that this broker received (`produce`) or served (`fetch`) for leaders in other zones
                freshet_zone_reader_partitions | | Partitions of other brokers that this broker serves as a zone reader
                freshet_zone_reader_failures_total | peer | Failed requests of this zone reader to a `leader` or to the object `store`
                freshet_zone_relay_held_bytes | | Memory of the produce requests that this broker is relaying
                freshet_zone_relay_errors_total | reason | Failures of this broker as a relay: `put` or `get` of an object, an unreachable `owner`, or `full` memory
                freshet_zone_store_writes_total | kind | Objects that this broker wrote as a relay
                freshet_zone_store_reads_total | kind | Object store requests that read a relay's object (`relay`), or a slot of another broker from the object store (`tail`) or from a WAL store (`wal`)
                """));
    }
}
