// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.config;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * How clients are served in their own availability zone.
 *
 * @param listeners zones by listener name in upper case
 * @param networks ordered by descending prefix length
 */
public record ZoneSettings(
        Routing routing, int relayLingerMs, Map<String, String> listeners, List<ZoneNetwork> networks) {
    public static final String ROUTING = "zone.routing";
    public static final String RELAY_LINGER_MS = "zone.relay.linger.ms";
    public static final String LISTENERS = "zone.listeners";
    public static final String NETWORKS = "zone.networks";

    private static final ConfigDef DEFINITION = addTo(new ConfigDef());

    /** All of them can be changed dynamically for the whole cluster. */
    public static final Set<String> NAMES = Set.copyOf(DEFINITION.names());

    /** The values of {@link #ROUTING}. */
    public enum Routing {
        OFF,
        ON,
        STRICT
    }

    public ZoneSettings(Routing routing, int relayLingerMs) {
        this(routing, relayLingerMs, Map.of(), List.of());
    }

    public static ConfigDef addTo(ConfigDef definition) {
        return definition
                .define(
                        ROUTING,
                        STRING,
                        "off",
                        ConfigDef.LambdaValidator.with(
                                (name, value) -> routing(String.valueOf(value)), () -> "[off, on, strict]"),
                        MEDIUM,
                        "Whether clients are served by brokers of their own availability zone (broker.rack). With on,"
                                + " records pass between zones through the object store, or over the network where that"
                                + " is cheaper. With strict, they use the object store whenever they can."
                                + " Requires freshet.version 4. This and the other zone settings are cluster-wide and can be"
                                + " changed dynamically (kafka-configs.sh --entity-type brokers --entity-default).")
                .define(
                        LISTENERS,
                        LIST,
                        "",
                        (name, value) -> ZoneEntries.listeners((List<?>) value),
                        MEDIUM,
                        "The zones of clients by listener, as listener:zone pairs (for example, AZ_A:us-east-1a). It takes"
                                + " precedence over a zone in client.id. An entry for the inter-broker listener is ignored.")
                .define(
                        NETWORKS,
                        LIST,
                        "",
                        (name, value) -> ZoneEntries.networks((List<?>) value),
                        MEDIUM,
                        "The zones of clients by address, as CIDR:zone pairs (for example, 10.0.0.0/20:us-east-1a or"
                                + " 2001:db8::/56:us-east-1b). The longest prefix wins. It applies to clients whose listener"
                                + " and client.id specify no zone.")
                .define(
                        RELAY_LINGER_MS,
                        INT,
                        140,
                        between(0, 2_000),
                        LOW,
                        "The maximum time that a broker collects records for leaders in other zones before it writes"
                                + " them as one object. A longer time saves requests and adds produce latency.");
    }

    public static ZoneSettings of(AbstractConfig config) {
        return of(config, Map.of());
    }

    /**
     * The settings of a node's file, overridden by the cluster's dynamic configuration.
     *
     * @throws ConfigException if a value is invalid
     */
    public static ZoneSettings of(AbstractConfig file, Map<String, String> dynamic) {
        Map<String, Object> given = new HashMap<>(dynamic);
        Map<String, ?> fixed = file.values();
        NAMES.forEach(name -> given.computeIfAbsent(name, fixed::get));
        AbstractConfig values = new AbstractConfig(DEFINITION, onlyZoneKeys(given), false);
        return new ZoneSettings(
                routing(values.getString(ROUTING)),
                values.getInt(RELAY_LINGER_MS),
                ZoneEntries.listeners(values.getList(LISTENERS)),
                ZoneEntries.networks(values.getList(NETWORKS)));
    }

    private static Map<String, Object> onlyZoneKeys(Map<String, ?> values) {
        Map<String, Object> known = new HashMap<>(values);
        known.keySet().retainAll(NAMES);
        return known;
    }

    private static Routing routing(String value) {
        return switch (ZoneEntries.unquoted(value).toLowerCase(Locale.ROOT)) {
            case "off", "false" -> Routing.OFF;
            case "on", "true" -> Routing.ON;
            case "strict" -> Routing.STRICT;
            default -> throw new ConfigException(ROUTING, value, "must be off, on or strict");
        };
    }

    public ZoneSettings withoutRouting() {
        return new ZoneSettings(Routing.OFF, relayLingerMs, listeners, networks);
    }

    public boolean isStrict() {
        return routing == Routing.STRICT;
    }
}
