// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.config.ZoneNetwork;
import io.freshet.zones.config.ZoneSettings;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Determines the zone of a client from its listener, a mark in its {@code client.id}, or its network. Thread-safe. */
public record ClientZones(Supplier<ZoneMap> map, Supplier<ZoneSettings> settings, String interBrokerListener) {
    /** The marks of Freshet, AutoMQ, WarpStream (two), Inkless and Bufstream. */
    private static final List<String> MARKS =
            List.of("freshet_az", "automq_az", "ws_az", "warpstream_az", "diskless_az", "zone");

    private static final Pattern BROKER_CLIENT_ID = Pattern.compile("(broker|share-dead-letters)-[0-9]+");

    /**
     * The zone of a registered broker, or empty if the zone is unknown. A consumer's {@code client.rack} does not count, because only its
     * fetches carry it.
     */
    public String zoneOf(KafkaRequest request) {
        return zoneOf(request.listenerName(), request.header().clientId(), request.clientAddress());
    }

    String zoneOf(String listener, @Nullable String clientId, InetAddress address) {
        Set<String> zones = map.get().zones();
        if (zones.isEmpty()) {
            return "";
        }
        ZoneSettings current = settings.get();
        boolean isInterBroker = listener.equals(interBrokerListener);
        String zone = isInterBroker ? "" : registered(current.listeners().get(listener));
        if (zone.isEmpty() && clientId != null) {
            zone = marked(clientId, zones);
        }
        if (!zone.isEmpty() || current.networks().isEmpty() || (isInterBroker && isBroker(clientId))) {
            return zone;
        }
        for (ZoneNetwork network : current.networks()) {
            if (network.contains(address)) {
                return registered(network.zone());
            }
        }
        return "";
    }

    /** The transaction coordinator and the dead-letter writer find leaders in the metadata image instead of Metadata responses, so they would not follow a redirect. */
    public static boolean isBroker(@Nullable String clientId) {
        return clientId != null && BROKER_CLIENT_ID.matcher(clientId).matches();
    }

    private String registered(@Nullable String configured) {
        return configured == null ? "" : map.get().zoneNamed(configured);
    }

    private static String marked(String clientId, Set<String> zones) {
        for (int equals = clientId.indexOf('='); equals >= 0; equals = clientId.indexOf('=', equals + 1)) {
            String zone = hasMarkBefore(clientId, equals) ? zoneAt(clientId, equals + 1, zones) : "";
            if (!zone.isEmpty()) {
                return zone;
            }
        }
        return "";
    }

    private static boolean hasMarkBefore(String clientId, int end) {
        for (String mark : MARKS) {
            int start = end - mark.length();
            if (clientId.regionMatches(true, start, mark, 0, mark.length()) && isBoundary(clientId, start - 1)) {
                return true;
            }
        }
        return false;
    }

    /** Connect and Streams append suffixes such as {@code -producer}, so the longest zone that matches wins. */
    private static String zoneAt(String clientId, int start, Set<String> zones) {
        String longest = "";
        for (String zone : zones) {
            if (zone.length() > longest.length()
                    && clientId.regionMatches(true, start, zone, 0, zone.length())
                    && isBoundary(clientId, start + zone.length())) {
                longest = zone;
            }
        }
        return longest;
    }

    private static boolean isBoundary(String text, int index) {
        return index < 0 || index >= text.length() || !Character.isLetterOrDigit(text.charAt(index));
    }
}
