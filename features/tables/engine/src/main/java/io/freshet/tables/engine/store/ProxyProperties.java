// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.RouteChoice;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies the stores' rule for proxies to Iceberg's clients, unless their own proxy properties are set. Thread-safe. */
public final class ProxyProperties {
    public static final ProxyProperties OF_PROCESS = new ProxyProperties(
            System.getenv(), System.getProperties(), choice -> Optional.ofNullable(choice.selectOrConfigured()));

    private static final Pattern ORIGIN =
            Pattern.compile("(https?)://(?:[^/]*@)?(\\[[^]]*]|[^/:?]+)(?::([0-9]{1,5}))?");
    private static final String REST = "rest.client.proxy.";
    private static final String S3 = "http-client.proxy-";

    private final Map<String, String> environment;
    private final Properties system;
    private final Function<RouteChoice, Optional<HttpProxy>> selection;

    /** The settings are read once for each server. */
    private final Map<String, RouteChoice> routes = new ConcurrentHashMap<>();

    ProxyProperties(
            Map<String, String> environment, Properties system, Function<RouteChoice, Optional<HttpProxy>> selection) {
        this.selection = selection;
        this.environment = environment;
        this.system = system;
    }

    public void addForCatalog(Map<String, String> properties) {
        if (properties.containsKey(REST + "hostname")) {
            return;
        }
        proxyFor(RouteChoice.Client.SERVICE, properties.getOrDefault("uri", "")).ifPresent(proxy -> {
            properties.put(REST + "hostname", proxy.host());
            properties.put(REST + "port", Integer.toString(proxy.port()));
            if (proxy.user() != null && proxy.password() != null) {
                properties.put(REST + "username", proxy.user());
                properties.put(REST + "password", proxy.password());
            }
        });
    }

    void addForS3(Map<String, String> properties) {
        if (properties.keySet().stream().anyMatch(name -> name.startsWith(S3))) {
            return;
        }
        String region = properties.getOrDefault("client.region", environment.getOrDefault("AWS_REGION", "us-east-1"));
        Optional<HttpProxy> proxy = proxyFor(
                RouteChoice.Client.AWS,
                properties.getOrDefault("s3.endpoint", "https://s3." + region + ".amazonaws.com"));
        // Only Iceberg's own factory applies the user's settings for the client. AWS rotates its addresses in DNS.
        if (proxy.isEmpty()
                && properties.containsKey("s3.endpoint")
                && properties.keySet().stream()
                        .noneMatch(name -> name.startsWith("http-client.") || name.equals("client.factory"))) {
            properties.putIfAbsent("s3.client-factory-impl", ProxiedS3Clients.class.getName());
        }
        String user = proxy.map(HttpProxy::user).orElse(null);
        if (user != null) {
            if (properties.containsKey("client.factory")
                    || properties.putIfAbsent("s3.client-factory-impl", ProxiedS3Clients.class.getName()) != null) {
                return; // another factory cannot be given the password, so the SDK has to read the settings itself
            }
            properties.put(ProxiedS3Clients.USER, user);
            properties.put(
                    ProxiedS3Clients.PASSWORD, proxy.map(HttpProxy::password).orElse(""));
        }
        properties.put(S3 + "use-system-property-values", "false");
        properties.put(S3 + "use-environment-variable-values", "false");
        proxy.ifPresent(found -> properties.put(S3 + "endpoint", "http://" + found));
    }

    private Optional<HttpProxy> proxyFor(RouteChoice.Client client, String url) {
        Matcher origin = ORIGIN.matcher(url);
        if (!origin.lookingAt() || RouteChoice.isLoopback(origin.group(2))) {
            return Optional.empty();
        }
        int port = origin.group(3) == null ? -1 : Integer.parseInt(origin.group(3));
        return selection.apply(routes.computeIfAbsent(
                client + origin.group(),
                key -> RouteChoice.of(client, origin.group(1), origin.group(2), port, environment, system)));
    }
}
