// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches each request to the handler of its API. Routes are registered during startup, before the first request is accepted; after that
 * the router is thread-safe.
 *
 * <p>As in Kafka, a request for an unregistered API or version closes its connection, because the supported ones were advertised to the
 * client. Only ApiVersions is dispatched in every version, since clients discover the versions from its response.
 *
 * <p>With an authorizer, a request reaches its handler only if the caller has the permissions that the API requires.
 */
public final class ApiRouter implements RequestHandler {
    private final Permissions permissions;
    private final Function<ApiKeys, AuthorizationCheck> checks;
    private final RequestHandler routing = this::route;
    private volatile Map<ApiKeys, Route> routes = new EnumMap<>(ApiKeys.class);

    /** A router for callers that may do everything. */
    public ApiRouter() {
        this(Permissions.ALL, api -> AuthorizationCheck.OPEN);
    }

    /** @param checks what each API needs; throws for one that it does not know */
    public ApiRouter(Permissions permissions, Function<ApiKeys, AuthorizationCheck> checks) {
        this.permissions = permissions;
        this.checks = checks;
    }

    /** Serves {@code api} in every stable version that the protocol library knows. */
    public ApiRouter register(ApiKeys api, RequestHandler handler) {
        return register(api, api.oldestVersion(), api.latestVersion(false), handler);
    }

    /**
     * Serves {@code api} in versions {@code minVersion} to {@code maxVersion}, both inclusive. Throws
     * IllegalArgumentException if the library does not know one of them or the API has a handler already.
     */
    public ApiRouter register(ApiKeys api, int minVersion, int maxVersion, RequestHandler handler) {
        return register(api, minVersion, maxVersion, true, handler);
    }

    /** Serves {@code api} without advertising it to clients, because only other nodes use it. */
    public ApiRouter registerUnlisted(ApiKeys api, RequestHandler handler) {
        return register(api, api.oldestVersion(), api.latestVersion(false), false, handler);
    }

    private synchronized ApiRouter register(
            ApiKeys api, int minVersion, int maxVersion, boolean isListed, RequestHandler handler) {
        if (minVersion > maxVersion || minVersion < api.oldestVersion() || maxVersion > api.latestVersion(false)) {
            throw new IllegalArgumentException("Cannot serve " + api + " in versions " + minVersion + " to "
                    + maxVersion + ": the protocol library supports versions " + api.oldestVersion() + " to "
                    + api.latestVersion(false));
        }
        EnumMap<ApiKeys, Route> changed = new EnumMap<>(routes);
        Route route = new Route(
                new ServedVersions((short) minVersion, (short) maxVersion), checks.apply(api), isListed, handler);
        if (changed.putIfAbsent(api, route) != null) {
            throw new IllegalArgumentException(api + " already has a handler; register each API only once");
        }
        routes = changed;
        return this;
    }

    /**
     * Lets a feature postpone authorized requests of an API that already has a handler.
     *
     * @param until must not block; returns null to handle the request at once, or a future that completes within seconds
     */
    public void delay(ApiKeys api, Function<KafkaRequest, @Nullable CompletableFuture<Void>> until) {
        wrap(api, handler -> request -> {
            CompletableFuture<Void> ready = until.apply(request);
            if (ready == null) {
                handler.handle(request);
                return;
            }
            ready.thenRunAsync(() -> handler.handle(request), request::resume).exceptionally(error -> {
                AsyncResponses.fail(request, error);
                return null;
            });
        });
    }

    /**
     * Puts a feature's handler in front of the current handler of an API, so the last one added receives a request first. Requests have
     * passed their quotas, the API's {@link AuthorizationCheck} and the {@link RequestLimits} by then.
     */
    public synchronized void wrap(ApiKeys api, UnaryOperator<RequestHandler> wrapper) {
        Route route = Objects.requireNonNull(routes.get(api), api + " has no handler");
        EnumMap<ApiKeys, Route> changed = new EnumMap<>(routes);
        changed.put(api, new Route(route.versions, route.check, route.isListed, wrapper.apply(route.handler)));
        routes = changed;
    }

    /** The APIs and versions that are advertised to clients. */
    public Map<ApiKeys, ServedVersions> served() {
        EnumMap<ApiKeys, ServedVersions> served = new EnumMap<>(ApiKeys.class);
        routes.forEach((api, route) -> {
            if (route.isListed) {
                served.put(api, route.versions);
            }
        });
        return Collections.unmodifiableMap(served);
    }

    @Override
    public void handle(KafkaRequest request) {
        permissions.dispatch(request, routing);
    }

    @SuppressWarnings("ReferenceEquality")
    private void route(KafkaRequest request) {
        ApiKeys api = request.header().apiKey();
        Route route = routes.get(api);
        if (route == null || !route.accepts(api, request.header().apiVersion())) {
            request.disconnect("Received " + api + " request with version "
                    + request.header().apiVersion() + ", which this broker does not advertise");
            return;
        }
        try {
            if (permissions != Permissions.ALL) {
                route.check.check(request, permissions);
            }
            RequestLimits.check(request.body());
            route.handler.handle(request);
        } catch (AuthorizerNotReadyException e) {
            request.disconnect("the ACLs are not loaded yet, and " + request.principal() + " is not in super.users");
        } catch (RuntimeException e) {
            AsyncResponses.fail(request, e);
        }
    }

    /** The versions of one API that are served, both ends inclusive. */
    public record ServedVersions(short minVersion, short maxVersion) {
        boolean contains(short version) {
            return minVersion <= version && version <= maxVersion;
        }
    }

    private record Route(ServedVersions versions, AuthorizationCheck check, boolean isListed, RequestHandler handler) {
        boolean accepts(ApiKeys api, short version) {
            return api == ApiKeys.API_VERSIONS || versions.contains(version);
        }
    }
}
