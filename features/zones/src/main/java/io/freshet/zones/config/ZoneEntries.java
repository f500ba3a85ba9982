// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Parses {@code zone.listeners} and {@code zone.networks}. Throws ConfigException for the first invalid entry. */
final class ZoneEntries {
    private static final String ZONE = "\\s*[:=]\\s*([^\\s:=/]+)";
    private static final Pattern LISTENER = Pattern.compile("([\\w.-]+)" + ZONE);
    private static final Pattern NETWORK = Pattern.compile("([0-9a-fA-F:.]+)\\s*/\\s*([0-9]{1,3})" + ZONE);
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private ZoneEntries() {}

    static Map<String, String> listeners(@Nullable List<?> value) {
        Map<String, String> zones = new HashMap<>();
        for (String entry : entries(value)) {
            Matcher parts = LISTENER.matcher(entry);
            if (!parts.matches()) {
                throw new ConfigException(
                        ZoneSettings.LISTENERS, entry, "expected listener:zone (for example, AZ_A:us-east-1a)");
            }
            String other = zones.put(parts.group(1).toUpperCase(Locale.ROOT), parts.group(2));
            if (other != null && !other.equalsIgnoreCase(parts.group(2))) {
                throw new ConfigException(
                        ZoneSettings.LISTENERS, entry, "the listener is also in zone " + other + "; remove one entry");
            }
        }
        return Map.copyOf(zones);
    }

    static List<ZoneNetwork> networks(@Nullable List<?> value) {
        List<ZoneNetwork> networks = new ArrayList<>();
        for (String entry : entries(value)) {
            ZoneNetwork network = network(entry);
            for (ZoneNetwork other : networks) {
                if (other.prefixBits() == network.prefixBits()
                        && other.contains(network.address())
                        && !other.zone().equalsIgnoreCase(network.zone())) {
                    throw invalidNetwork(entry, "the network is also in zone " + other.zone() + "; remove one entry");
                }
            }
            networks.add(network);
        }
        networks.sort(Comparator.comparingInt(ZoneNetwork::prefixBits).reversed());
        return List.copyOf(networks);
    }

    private static ZoneNetwork network(String entry) {
        Matcher parts = NETWORK.matcher(entry);
        if (!parts.matches()) {
            throw invalidNetwork(entry, "expected address/prefix:zone (for example, 10.0.0.0/20:us-east-1a)");
        }
        InetAddress address = address(entry, parts.group(1));
        int prefixBits = Integer.parseInt(parts.group(2));
        int maxBits = address.getAddress().length * Byte.SIZE;
        if (prefixBits > maxBits) {
            throw invalidNetwork(entry, "the maximum prefix length of this address is " + maxBits);
        }
        return new ZoneNetwork(address, prefixBits, parts.group(3));
    }

    /** Passes only literals to the JDK, which would look up anything else in DNS. */
    @SuppressWarnings("AddressSelection")
    private static InetAddress address(String entry, String text) {
        String problem = text + " is not an IPv4 or IPv6 address";
        if (!text.contains(":") && !IPV4.matcher(text).matches()) {
            throw invalidNetwork(entry, problem);
        }
        try {
            return InetAddress.getByName(text.contains(":") ? "[" + text + "]" : text);
        } catch (UnknownHostException e) {
            throw invalidNetwork(entry, problem);
        }
    }

    private static ConfigException invalidNetwork(String entry, String problem) {
        return new ConfigException(ZoneSettings.NETWORKS, entry, problem);
    }

    private static List<String> entries(@Nullable List<?> value) {
        return value == null
                ? List.of()
                : value.stream()
                        .flatMap(item -> List.of(item.toString().split(";", -1)).stream())
                        .map(ZoneEntries::unquoted)
                        .filter(entry -> !entry.isEmpty())
                        .toList();
    }

    /** Removes quotes, and the brackets of lists and IPv6 addresses. */
    static String unquoted(String text) {
        return text.replaceAll("[\"'\\[\\]]", "").strip();
    }
}
