// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Checks the settings that refer to a listener or a security protocol that this node does not have. */
final class ListenerReferences {
    private static final Pattern OF_LISTENER = Pattern.compile("listener\\.name\\.([^.]+)\\.(.+)");

    private final Map<String, String> values;
    private final List<Endpoint> bound;
    private final boolean isBroker;
    private final List<String> names;

    /** @param controllerNames the controller listeners, which a broker uses without binding them */
    ListenerReferences(
            Map<String, String> values, List<Endpoint> bound, List<String> controllerNames, boolean isBroker) {
        this.values = values;
        this.bound = bound;
        this.isBroker = isBroker;
        this.names = Stream.concat(bound.stream().map(Endpoint::listener), controllerNames.stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    /**
     * Returns the warnings. A dedicated controller has none, because it may share its settings with the brokers.
     *
     * @throws FreshetException INVALID if a listener would be less secure than the settings suggest
     */
    List<String> check(List<Endpoint> advertised) {
        List<String> notes = new ArrayList<>();
        new TreeMap<>(values).forEach((key, value) -> {
            Matcher parts = OF_LISTENER.matcher(key);
            if (parts.matches() && !isDefined(parts.group(1)) && SecurityKeys.isAboutSecurity(parts.group(2))) {
                String message = "'" + key + "' has no effect because there is no listener " + parts.group(1);
                if (isMeantForAnother(parts.group(1), parts.group(2), value.strip())) {
                    throw invalid(message + "; use one of " + names + ", or remove the key");
                }
                notes.add(message);
            }
        });
        advertised.stream()
                .filter(endpoint -> !isDefined(endpoint.listener().toLowerCase(Locale.ROOT)))
                .forEach(endpoint -> notes.add("advertised.listeners contains " + endpoint.listener()
                        + ", but listeners does not, so clients cannot connect to it"));
        if (!isBroker) {
            return List.of();
        }
        checkClientProtocol();
        return notes;
    }

    private boolean isDefined(String listener) {
        return listener.equals("http") || names.contains(listener);
    }

    private boolean isMeantForAnother(String listener, String key, String value) {
        List<String> withoutKey = secured()
                .map(endpoint -> endpoint.listener().toLowerCase(Locale.ROOT))
                .filter(name -> !values.containsKey("listener.name." + name + "." + key))
                .toList();
        boolean requiresCertificates = isBroker && key.equals("ssl.client.auth") && value.equalsIgnoreCase("required");
        return requiresCertificates
                ? !withoutKey.isEmpty()
                : KeyCheck.nearest(listener, withoutKey).isPresent();
    }

    /** The key belongs to clients, and is harmless only if the listeners are secured without it. */
    private void checkClientProtocol() {
        String protocol = values.getOrDefault("security.protocol", "").strip().toUpperCase(Locale.ROOT);
        if (protocol.matches("SSL|SASL_.+") && secured().findAny().isEmpty()) {
            throw invalid("'security.protocol' is a key of clients, and all listeners use PLAINTEXT; set the protocol"
                    + " in listener.security.protocol.map, or remove the key");
        }
    }

    private Stream<Endpoint> secured() {
        return bound.stream().filter(endpoint -> endpoint.securityProtocol() != SecurityProtocol.PLAINTEXT);
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, "Invalid configuration: " + message);
    }
}
