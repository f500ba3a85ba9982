// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.BoundedResponse;
import io.freshet.http.Route;
import io.freshet.http.WebGate;
import io.freshet.http.WebResponse;
import io.freshet.http.WebRoute;
import io.freshet.http.WebRoutes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Declares HTTP routes, each with its method, path template, {@link Permission} and handler:
 *
 * <pre>{@code routes.get("/api/groups/{group}", Permission.group(DESCRIBE), call -> ...);}</pre>
 *
 * <p>The {@code with} methods return a view that adds routes with other options to the same router. Thread-safe.
 */
public final class HttpRoutes {
    private final WebRoutes router;
    private final HttpGate gate;
    private final Route.Options options;
    private final ErrorFormat errors;

    /** Serves an authorized request. Must not block. An exception, thrown or in the result, becomes an error response. */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<WebResponse> handle(HttpCall call);
    }

    private HttpRoutes(WebRoutes router, HttpGate gate, Route.Options options, ErrorFormat errors) {
        this.router = router;
        this.gate = gate;
        this.options = options;
        this.errors = errors;
    }

    /**
     * Creates a router without routes.
     *
     * @param isComplete whether all routes have been added; until then an unknown path gets 503 instead of 404
     */
    public static HttpRoutes create(HttpGate gate, BooleanSupplier isComplete) {
        WebGate authenticating = gate.requiring(Permission.AUTHENTICATED, ErrorFormat.JSON);
        WebRoutes router = new WebRoutes(
                request -> isComplete.getAsBoolean()
                        ? authenticating.admit(request)
                        : CompletableFuture.completedFuture(new WebGate.Decision(
                                request, IcebergErrors.formatOf(request).replyTo(request, HttpGate.stillStarting()))),
                request -> CompletableFuture.completedFuture(ErrorFormat.JSON.response(
                        404, "There is no endpoint " + request.path() + "; see docs/reference/http-api.md")));
        router.convertErrorsWith((request, response) -> RegistryRoutes.serves(request)
                ? RegistryResponses.convert(request, response)
                : IcebergErrors.convert(request, response));
        return new HttpRoutes(router, gate, Route.Options.DEFAULT, ErrorFormat.JSON);
    }

    /** The router, for the listener. */
    public WebRoutes router() {
        return router;
    }

    /** Whether callers must authenticate for anything but metrics and probes. */
    public boolean requiresAuthentication() {
        return gate.requiresAuthentication();
    }

    /** For routes that accept bodies larger than 1 KiB. */
    public HttpRoutes withBodyLimit(int maxBodyBytes) {
        return new HttpRoutes(router, gate, new Route.Options(maxBodyBytes, options.isProbe()), errors);
    }

    /** For routes of scrapers, which are served under any host name and during overload. */
    public HttpRoutes forScrapers() {
        return new HttpRoutes(router, gate, new Route.Options(options.maxBodyBytes(), true), errors);
    }

    /** For routes of a protocol that defines its own error body. */
    public HttpRoutes withErrorFormat(ErrorFormat format) {
        return new HttpRoutes(router, gate, options, format);
    }

    /** Adds a route for GET and HEAD. */
    public void get(String template, Permission permission, Handler handler) {
        add(Route.READ_METHODS, template, permission, handler);
    }

    public void post(String template, Permission permission, Handler handler) {
        add(Set.of("POST"), template, permission, handler);
    }

    public void delete(String template, Permission permission, Handler handler) {
        add(Set.of("DELETE"), template, permission, handler);
    }

    /** Adds a route for exactly these methods; see {@link Route} for the syntax of the template. */
    public void add(Set<String> methods, String template, Permission permission, Handler handler) {
        router.add(
                new Route(methods, template, gate.requiring(permission, errors), options, adapt(permission, handler)));
    }

    private WebRoute adapt(Permission permission, Handler handler) {
        // Metrics must remain available while an authorizer blocks.
        boolean isMetrics = permission.authentication() == Permission.Authentication.METRICS;
        return request -> CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        admitted -> {
                            JsonLimits.check(admitted.body());
                            HttpCall call = new HttpCall(admitted, gate);
                            permission.bodyCheck().require(call);
                            return handler.handle(call);
                        },
                        isMetrics ? Runnable::run : gate.executor())
                .exceptionally(error -> errors.replyTo(request, error));
    }

    /** A handler that computes a result and serializes it as JSON, both on {@code executor}. A full executor results in 503. */
    public static Handler jsonOn(Executor executor, Function<HttpCall, CompletableFuture<?>> result) {
        return call -> CompletableFuture.supplyAsync(() -> result.apply(call), executor)
                .thenCompose(value -> value)
                .thenApplyAsync(value -> json(200, value), executor);
    }

    /**
     * A response with {@code value} as JSON.
     *
     * @throws io.freshet.common.FreshetException INVALID if it is too large for the heap
     */
    public static WebResponse json(int status, Object value) {
        return new WebResponse(
                status, WebResponse.JSON, Map.of(), PeerRequest.encode(value, BoundedResponse.MAX_BYTES));
    }
}
