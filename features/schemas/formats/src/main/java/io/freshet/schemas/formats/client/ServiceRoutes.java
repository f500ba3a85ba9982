// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.RouteChoice;
import java.net.ProxySelector;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.Credentials;
import org.apache.hc.client5.http.auth.CredentialsProvider;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/** Uses the proxy that Java selects, as Kafka's clients do, and otherwise the stores' rule. Thread-safe; can block. */
final class ServiceRoutes extends SystemDefaultRoutePlanner implements CredentialsProvider {
    private final Map<String, String> environment;
    private final Properties properties;
    private final Map<String, RouteChoice> routes = new ConcurrentHashMap<>();
    private final Map<HttpHost, Credentials> credentials = new ConcurrentHashMap<>();

    ServiceRoutes(Map<String, String> environment, Properties properties) {
        super(ProxySelector.getDefault());
        this.environment = environment;
        this.properties = properties;
    }

    @Override
    protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) throws HttpException {
        HttpHost ofJava = super.determineProxy(target, context);
        if (ofJava != null || RouteChoice.isLoopback(target.getHostName())) {
            return ofJava;
        }
        HttpProxy proxy = routes.computeIfAbsent(
                        target.toURI(),
                        url -> RouteChoice.of(
                                RouteChoice.Client.SERVICE,
                                target.getSchemeName(),
                                target.getHostName(),
                                target.getPort(),
                                environment,
                                properties))
                .selectOrConfigured();
        if (proxy == null) {
            return null;
        }
        HttpHost host = new HttpHost(proxy.host(), proxy.port());
        if (proxy.user() != null) {
            char[] password = Objects.requireNonNullElse(proxy.password(), "").toCharArray();
            credentials.put(host, new UsernamePasswordCredentials(proxy.user(), password));
        }
        return host;
    }

    /** Only proxies have credentials here. Those of a service are in the request's headers. */
    @Override
    public @Nullable Credentials getCredentials(AuthScope scope, HttpContext context) {
        return scope.getPort() < 0 ? null : credentials.get(new HttpHost(scope.getHost(), scope.getPort()));
    }
}
