// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.zones.config.ZoneNetwork;
import io.freshet.zones.config.ZoneSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The zone settings in effect. The same object is returned until they change. Thread-safe. */
public final class LiveZoneSettings implements Supplier<ZoneSettings>, MetadataNode.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(LiveZoneSettings.class);
    private static final ConfigResource CLUSTER_DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private final AbstractConfig file;
    private final String interBrokerListener;
    private Map<String, String> dynamic = Map.of();
    private ZoneSettings configured;
    private List<String> warnings = List.of();
    private volatile ZoneSettings effective;

    public LiveZoneSettings(AbstractConfig file, String interBrokerListener, MetadataImage image) {
        this.file = file;
        this.interBrokerListener = interBrokerListener;
        this.configured = ZoneSettings.of(file);
        this.effective = configured;
        update(image);
    }

    @Override
    public ZoneSettings get() {
        return effective;
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.configsDelta() != null || delta.featuresDelta() != null || delta.clusterDelta() != null) {
            update(image);
        }
    }

    /** The current problems of the configuration, each of which has been logged. */
    synchronized List<String> warnings() {
        return warnings;
    }

    private synchronized void update(MetadataImage image) {
        Map<String, String> changed = new HashMap<>(image.configs().configMapForResource(CLUSTER_DEFAULTS));
        changed.keySet().retainAll(ZoneSettings.NAMES);
        if (!changed.equals(dynamic)) {
            dynamic = changed;
            try {
                configured = ZoneSettings.of(file, changed);
            } catch (ConfigException e) {
                LOG.warn("Keeping the previous zone settings: {}", e.getMessage());
            }
        }
        ZoneSettings next = FreshetVersion.of(image) >= FreshetVersion.ZONES ? configured : configured.withoutRouting();
        if (!next.equals(effective)) {
            effective = next;
            LOG.info("The zone settings have changed; {} is {}", ZoneSettings.ROUTING, next.routing());
        }
        List<String> found = configured.routing() == ZoneSettings.Routing.OFF ? List.of() : problems(image);
        found.stream().filter(problem -> !warnings.contains(problem)).forEach(LOG::warn);
        warnings = found;
    }

    private List<String> problems(MetadataImage image) {
        List<String> problems = new ArrayList<>();
        if (FreshetVersion.of(image) < FreshetVersion.ZONES) {
            problems.add(ZoneSettings.ROUTING + " has no effect below freshet.version " + FreshetVersion.ZONES
                    + "; upgrade all nodes, then run bin/kafka-features.sh --bootstrap-server HOST:PORT upgrade"
                    + " --feature freshet.version=" + FreshetVersion.ZONES);
        }
        Set<Integer> withoutRack = new TreeSet<>();
        Set<String> unknownZones = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        unknownZones.addAll(configured.listeners().values());
        configured.networks().stream().map(ZoneNetwork::zone).forEach(unknownZones::add);
        for (BrokerRegistration broker : image.cluster().brokers().values()) {
            broker.rack()
                    .filter(rack -> !rack.isEmpty())
                    .ifPresentOrElse(unknownZones::remove, () -> withoutRack.add(broker.id()));
        }
        if (!withoutRack.isEmpty()) {
            problems.add(ZoneSettings.ROUTING + " is enabled, but brokers " + withoutRack
                    + " have no zone; set broker.rack and restart them");
        }
        if (!unknownZones.isEmpty()) {
            problems.add(
                    "No broker is registered in zones " + unknownZones + ", so their clients are not routed; check "
                            + ZoneSettings.LISTENERS + ", " + ZoneSettings.NETWORKS + " and broker.rack");
        }
        if (configured.listeners().containsKey(interBrokerListener)) {
            problems.add(ZoneSettings.LISTENERS + " is ignored for " + interBrokerListener
                    + ", which brokers of all zones use; add a separate listener for each zone");
        }
        return problems;
    }
}
