// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.FreshetException;
import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.ProxyVariables;
import io.freshet.common.proxy.RouteChoice;
import io.freshet.common.proxy.RouteProbe.Reach;
import io.freshet.common.proxy.RouteProbe.Result;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Waiting;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.http.ConnectionErrors;
import io.freshet.objectstore.http.HttpCall;
import io.freshet.objectstore.http.HttpPool;
import io.freshet.objectstore.http.HttpReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.ProxyConfiguration;

/** Replaces the SDK's rules for proxies with {@link ProxyVariables}. The host is known only when the SDK sends a request. Thread-safe. */
final class ProxyRoutes implements SdkAsyncHttpClient {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final Function<ProxyConfiguration, SdkAsyncHttpClient> clients;
    private final SdkAsyncHttpClient direct;
    private final Map<String, SdkAsyncHttpClient> byHost = new ConcurrentHashMap<>();

    ProxyRoutes(Function<ProxyConfiguration, SdkAsyncHttpClient> clients) {
        this.clients = clients;
        this.direct = clients.apply(explicit().build());
    }

    /** The first call for a host can block. */
    static @Nullable HttpProxy proxyFor(SdkHttpRequest request) {
        RouteChoice choice = choice(request, System.getenv());
        return request.method() == SdkHttpMethod.HEAD ? choice.select(route -> probe(request, route)) : choice.select();
    }

    static RouteChoice choice(SdkHttpRequest request, Map<String, String> environment) {
        return RouteChoice.of(
                RouteChoice.Client.AWS,
                request.protocol(),
                request.host(),
                request.port(),
                environment,
                System.getProperties());
    }

    /** A signed request also detects a proxy's untrusted certificate, and a bucket policy that requires a VPC endpoint. */
    private static Result probe(SdkHttpRequest signed, @Nullable HttpProxy route) {
        try (HttpPool pool = new HttpPool("freshet-s3-route", 1, PROBE_TIMEOUT, Clock.system())) {
            HttpCall call = new HttpCall(
                    RequestTemplate.originOf(signed, route),
                    () -> RequestTemplate.headOf(signed),
                    Body.of(List.of()),
                    null,
                    PROBE_TIMEOUT,
                    any -> true);
            HttpReply reply = Waiting.on("The probe of a route", PROBE_TIMEOUT.multipliedBy(2), pool.send(call));
            return reply.isSuccess() || reply.status() == 404
                    ? Result.ACCEPTED
                    : new Result(Reach.REJECTED, "a signed request got status " + reply.status());
        } catch (FreshetException e) {
            return new Result(Reach.NONE, ConnectionErrors.describe(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private static ProxyConfiguration.Builder explicit() {
        return ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
    }

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest call) {
        return byHost.computeIfAbsent(call.request().host(), host -> clientFor(call.request()))
                .execute(call);
    }

    private SdkAsyncHttpClient clientFor(SdkHttpRequest request) {
        HttpProxy proxy = proxyFor(request);
        return proxy == null
                ? direct
                : clients.apply(explicit()
                        .host(proxy.host())
                        .port(proxy.port())
                        .username(proxy.user())
                        .password(proxy.password())
                        .build());
    }

    @Override
    public String clientName() {
        return direct.clientName();
    }

    @Override
    public void close() {
        direct.close();
        byHost.values().stream().filter(client -> !client.equals(direct)).forEach(SdkAsyncHttpClient::close);
    }
}
