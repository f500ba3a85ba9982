// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.RouteProbe.Reach;
import io.freshet.common.proxy.RouteProbe.Result;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The route to a server, which is the configured one unless it fails and {@link ProxyFallback} allows the route of earlier releases. Only
 * then are they probed, which blocks, and the result is kept for the life of the process. A null route is direct. Thread-safe.
 *
 * @param fallback equal to {@code configured} if there is no other route
 */
public record RouteChoice(
        RouteProbe server,
        @Nullable HttpProxy configured,
        @Nullable HttpProxy fallback) {
    private static final Logger LOG = LoggerFactory.getLogger(RouteChoice.class);
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[?::1]?");
    private static final Map<RouteChoice, Optional<HttpProxy>> SELECTED = new ConcurrentHashMap<>();

    /** Earlier releases had a rule for each. */
    public enum Client {
        AWS,
        GOOGLE_OR_AZURE,
        /** REST catalogs, schema registries and lineage receivers. */
        SERVICE
    }

    /** Tests one route. */
    public interface Probe {
        Result test(@Nullable HttpProxy route);
    }

    public static RouteChoice of(Client client, URI url, Map<String, String> environment, Properties properties) {
        return of(client, url.getScheme(), url.getHost(), url.getPort(), environment, properties);
    }

    /** @param port negative for the scheme's default */
    public static RouteChoice of(
            Client client,
            String scheme,
            String host,
            int port,
            Map<String, String> environment,
            Properties properties) {
        boolean isSecure = scheme.equals("https");
        RouteProbe server = new RouteProbe(
                host, port >= 0 ? port : isSecure ? 443 : 80, isSecure, isSecure || client == Client.GOOGLE_OR_AZURE);
        HttpProxy byName = ProxyVariables.proxyFor(scheme, host, environment, properties);
        HttpProxy configured = ProxyVariables.isAddressExcluded(host, server.port(), environment) ? null : byName;
        if (!ProxyFallback.isAllowed(properties)) {
            return new RouteChoice(server, configured, configured);
        }
        if (configured == null && byName != null) {
            return new RouteChoice(server, null, byName);
        }
        return new RouteChoice(
                server,
                configured,
                switch (client) {
                    case AWS -> ProxyVariables.ofAwsSdk(host, environment, properties);
                    case GOOGLE_OR_AZURE -> isSecure ? ProxyVariables.ofHttpsVariable(host, environment) : null;
                    case SERVICE -> null;
                });
    }

    /** A proxy cannot reach a service at such a host. */
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }

    static void forgetRoutes() {
        SELECTED.clear();
    }

    /** For a caller that cannot fail. */
    public @Nullable HttpProxy selectOrConfigured() {
        try {
            return select();
        } catch (FreshetException e) {
            LOG.warn(e.getMessage());
            return configured;
        }
    }

    public @Nullable HttpProxy select() {
        return select(server::test);
    }

    /** @throws FreshetException UNAVAILABLE if neither route reaches the server, in which case the next call probes again */
    public @Nullable HttpProxy select(Probe probe) {
        if (configured == null && fallback == null) {
            return null;
        }
        Optional<HttpProxy> route = SELECTED.get(this);
        if (route == null) {
            route = SELECTED.merge(this, Optional.ofNullable(better(probe)), (first, second) -> first);
        }
        return route.orElse(null);
    }

    private @Nullable HttpProxy better(Probe probe) {
        String address = server.host() + ":" + server.port();
        Result first = Objects.equals(configured, fallback) ? Result.ACCEPTED : probe.test(configured);
        if (first.reach() != Reach.ACCEPTED) {
            String failure = "Cannot connect to " + address + " " + describe(configured) + " (" + first.cause() + ")";
            Result second = probe.test(fallback);
            if (second.reach().compareTo(first.reach()) > 0) {
                ProxyFallback.report(failure + ", so this process connects " + describe(fallback)
                        + ", as earlier releases did. "
                        + (configured == null
                                ? "Remove the host from NO_PROXY and http.nonProxyHosts"
                                : "Fix the proxy, or add the host to NO_PROXY")
                        + ", and then restart it");
                return fallback;
            }
            if (first.reach() == Reach.NONE) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        failure + " or " + describe(fallback) + " (" + second.cause()
                                + "); check the address, the network, and the proxy's password and rules");
            }
        }
        LOG.info("Connecting to {} {}", address, describe(configured));
        return configured;
    }

    private static String describe(@Nullable HttpProxy route) {
        return route == null ? "directly" : "through the proxy " + route;
    }
}
