// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates addresses before Kafka's parser does, so that the error identifies the invalid address. */
final class ListenerCheck {
    private static final Pattern LISTENER = Pattern.compile("([^:/,;]+)://([^/,;]*):([0-9]+)");
    private static final Pattern ADDRESS = Pattern.compile("(.*):([0-9]+)");
    private static final int MAX_PORT = 65_535;

    private ListenerCheck() {}

    /**
     * Checks addresses in the form {@code NAME://host:port}.
     *
     * @param key names them in messages
     * @param names listeners whose protocol is known
     * @throws FreshetException INVALID, naming the first wrong one
     */
    static void check(String key, List<String> listeners, Set<String> names) {
        for (String listener : listeners) {
            Matcher parts = LISTENER.matcher(listener.trim());
            if (!parts.matches()) {
                throw invalid(
                        key + " contains '" + listener + "', which is not in the format NAME://host:port (for example,"
                                + " PLAINTEXT://localhost:9092)"
                                + (listener.contains(";") ? "; separate listeners with commas" : ""));
            }
            if (parts.group(2).equals("*")) {
                throw invalid(key + " contains '" + listener + "'; to bind to all interfaces, use " + parts.group(1)
                        + "://:" + parts.group(3));
            }
            checkPort(key, listener, parts.group(3));
            String name = parts.group(1).toUpperCase(Locale.ROOT);
            if (!names.contains(name)) {
                throw invalid(key + " contains the listener " + name + ", which has no security protocol defined; "
                        + KeyCheck.nearest(name, names)
                                .map(near -> "did you mean " + near + "?")
                                .orElse("add " + name
                                        + ":PLAINTEXT to listener.security.protocol.map, which currently defines "
                                        + new TreeSet<>(names)));
            }
        }
    }

    /**
     * {@code address} with a host that can be bound: {@code *:8080} and {@code :8080} stand for all addresses of this machine.
     *
     * @throws FreshetException INVALID if it is not host:port
     */
    static String bindable(String key, String address) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches() || parts.group(1).contains("/")) {
            throw invalid(key + "=" + address
                    + " is not in the format host:port (for example, 127.0.0.1:8080, or :8080 to bind to all"
                    + " interfaces)");
        }
        checkPort(key, address, parts.group(2));
        boolean isAny = parts.group(1).isEmpty() || parts.group(1).equals("*");
        return isAny ? "0.0.0.0:" + parts.group(2) : address;
    }

    private static void checkPort(String key, String address, String port) {
        if (port.length() > 5 || Integer.parseInt(port) > MAX_PORT) {
            throw invalid(key + " contains '" + address + "', but the maximum port number is " + MAX_PORT);
        }
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
