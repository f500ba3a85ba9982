// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The host names that the HTTP listeners accept: those in {@code http.allowed.hosts}, and the node's own. */
public final class HttpHostNames {
    private static final Pattern ENTRY = Pattern.compile("\\*|(\\*\\.)?[\\w-][\\w.-]*");
    static final ConfigDef.Validator VALIDATOR = ConfigDef.LambdaValidator.with(
            (key, entries) -> ((List<?>) entries).forEach(entry -> check(key, String.valueOf(entry))),
            () -> "host names");

    private HttpHostNames() {}

    private static void check(String key, String entry) {
        if (!ENTRY.matcher(entry).matches()) {
            throw new ConfigException(
                    key + " must list host names without a scheme or port, such as kafka.example.com or *.example.com");
        }
    }

    /** @param boundHost the host in the listener's address */
    public static List<String> of(ServerConfig config, String boundHost) {
        List<String> names = new ArrayList<>(config.kafka().getList(FreshetKeys.HTTP_ALLOWED_HOSTS));
        names.add(boundHost);
        Map<String, Integer> anyPorts =
                config.clientListeners().stream().collect(Collectors.toMap(Endpoint::listener, Endpoint::port));
        Stream.concat(config.advertisedListeners(anyPorts).stream(), config.advertisedControllerListeners().stream())
                .forEach(endpoint -> names.add(endpoint.host()));
        names.add(localHostName());
        return names;
    }

    private static String localHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
