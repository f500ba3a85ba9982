// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The defaults that the options of {@code freshet server} add to a configuration. */
final class ServerDefaults {
    static final String ROLES = "process.roles";
    static final String LISTENERS = "listeners";
    static final String PROTOCOLS = "listener.security.protocol.map";
    static final String ADVERTISED = "advertised.listeners";
    static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";
    static final String VOTERS = "controller.quorum.voters";

    private static final String CONTROLLER_NAMES = "controller.listener.names";
    private static final String DATA_DIRECTORY = "/var/lib/freshet";
    private static final String PLAINTEXT = "PLAINTEXT";
    private static final int CLIENT_PORT = 9092;
    private static final int CONTROLLER_PORT = 9093;
    private static final Pattern LISTENER = Pattern.compile("([^:/]+)://(.*):(\\d{1,5})");

    private record Address(String host, int port) {}

    private ServerDefaults() {}

    /**
     * Completes a configuration that has no file. An empty one becomes a single node that clients reach at localhost:9092.
     *
     * @return the {@linkplain ServerConfig#secondPorts second ports}
     */
    static Map<String, Integer> addForContainer(Map<String, String> values) {
        if (!values.containsKey("log.dir")) {
            values.putIfAbsent("log.dirs", DATA_DIRECTORY);
        }
        values.putIfAbsent(ROLES, "broker,controller");
        values.putIfAbsent(CONTROLLER_NAMES, "CONTROLLER");
        boolean isSingle = hasRole(values, "broker")
                && hasRole(values, "controller")
                && Stream.of(BOOTSTRAP, VOTERS).noneMatch(values::containsKey);
        Map<String, Integer> secondPorts =
                values.getOrDefault(LISTENERS, "").isBlank() ? deriveListeners(values, isSingle) : Map.of();
        if (isSingle) {
            Address own =
                    addresses(values, LISTENERS).get(controllerNames(values).get(0));
            values.put(BOOTSTRAP, "localhost:" + (own == null ? CONTROLLER_PORT : own.port()));
            values.putIfAbsent("node.id", values.getOrDefault("broker.id", "1"));
        }
        return secondPorts;
    }

    /**
     * As in the Kafka images, a broker binds the ports that it advertises, on all interfaces. A node whose only client listener is
     * PLAINTEXT keeps the default ports, because a container may publish them under other numbers, as in -p 29092:9092.
     */
    private static Map<String, Integer> deriveListeners(Map<String, String> values, boolean isSingle) {
        if (isSingle) {
            values.putIfAbsent(ADVERTISED, "PLAINTEXT://localhost:" + CLIENT_PORT);
        }
        Map<String, Address> advertised = addresses(values, ADVERTISED);
        List<String> controllers = controllerNames(values);
        Map<String, Address> bound = new LinkedHashMap<>();
        if (hasRole(values, "broker")) {
            advertised.forEach((name, address) -> bound.put(name, new Address("", address.port())));
            bound.keySet().removeAll(controllers);
            if (bound.isEmpty()) {
                bound.put(PLAINTEXT, new Address("", CLIENT_PORT));
            }
        }
        boolean hasDefaultNames = bound.keySet().stream().allMatch(PLAINTEXT::equals);
        if (hasDefaultNames && !values.containsKey(PROTOCOLS) && !values.containsKey("authorizer.class.name")) {
            values.putIfAbsent(FreshetKeys.HTTP_LISTENER, ":8080"); // exposes nothing that the Kafka listener does not
        }
        if (hasRole(values, "controller")) {
            // A single node has no peers that expect the default port, so it leaves that port to its clients.
            Address own = advertised.get(controllers.get(0));
            int port = isSingle ? unusedPort(bound) : CONTROLLER_PORT;
            if (own != null && (isSingle || !hasDefaultNames)) {
                port = own.port();
            }
            bound.put(controllers.get(0), new Address(isSingle ? "localhost" : "", port));
        }
        Address client = hasDefaultNames ? bound.replace(PLAINTEXT, new Address("", CLIENT_PORT)) : null;
        values.put(LISTENERS, format(bound));
        return client == null || client.port() == CLIENT_PORT ? Map.of() : Map.of(PLAINTEXT, client.port());
    }

    private static int unusedPort(Map<String, Address> bound) {
        int port = CONTROLLER_PORT;
        while (bound.containsValue(new Address("", port))) {
            port++;
        }
        return port;
    }

    /** By listener name. Malformed entries are left out; {@code ServerConfig} reports them. */
    private static Map<String, Address> addresses(Map<String, String> values, String key) {
        Map<String, Address> addresses = new LinkedHashMap<>();
        for (String listener : list(values, key)) {
            Matcher parts = LISTENER.matcher(listener);
            if (parts.matches()) {
                addresses.put(
                        parts.group(1).toUpperCase(Locale.ROOT),
                        new Address(parts.group(2), Integer.parseInt(parts.group(3))));
            }
        }
        return addresses;
    }

    private static String format(Map<String, Address> addresses) {
        return addresses.entrySet().stream()
                .map(entry -> entry.getKey() + "://" + entry.getValue().host() + ":"
                        + entry.getValue().port())
                .collect(Collectors.joining(","));
    }

    /** A controller that was formatted as an observer replaces its old voter entry, and becomes a voter. */
    static void addAutoJoin(Map<String, String> values) {
        if (hasRole(values, "controller")) {
            values.putIfAbsent("controller.quorum.auto.join.enable", "true");
        }
    }

    /** The metadata directory that results from {@code values} and the defaults. */
    static Path metadataDirectory(Map<String, String> values) {
        return Path.of(Stream.of("metadata.log.dir", "log.dirs", "log.dir")
                .map(key -> list(values, key).get(0))
                .filter(directory -> !directory.isEmpty())
                .findFirst()
                .orElse(DATA_DIRECTORY));
    }

    /** Whether the node is a controller according to {@code values} or the defaults. */
    static boolean mayBeController(Map<String, String> values) {
        return !values.containsKey(ROLES) || hasRole(values, "controller");
    }

    private static List<String> controllerNames(Map<String, String> values) {
        return list(values, CONTROLLER_NAMES).stream()
                .map(name -> name.toUpperCase(Locale.ROOT))
                .toList();
    }

    private static boolean hasRole(Map<String, String> values, String role) {
        return list(values, ROLES).contains(role);
    }

    /** Has one empty element if the key is not set. */
    private static List<String> list(Map<String, String> values, String key) {
        return Stream.of(values.getOrDefault(key, "").split(",", -1))
                .map(String::strip)
                .toList();
    }
}
