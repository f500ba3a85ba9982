// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.objectstore.http.HttpOrigin;
import io.freshet.objectstore.http.ProxyVariables;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.ProxyConfiguration;

/** Replaces the SDK's rules for proxies with {@link ProxyVariables}. The host is known only when the SDK sends a request. Thread-safe. */
final class ProxyRoutes implements SdkAsyncHttpClient {
    private final Function<ProxyConfiguration, SdkAsyncHttpClient> clients;
    private final SdkAsyncHttpClient direct;
    private final Map<String, SdkAsyncHttpClient> byHost = new ConcurrentHashMap<>();

    ProxyRoutes(Function<ProxyConfiguration, SdkAsyncHttpClient> clients) {
        this.clients = clients;
        this.direct = clients.apply(explicit().build());
    }

    static HttpOrigin.@Nullable Proxy proxyFor(SdkHttpRequest request) {
        return ProxyVariables.proxyFor(request.protocol(), request.host(), System.getenv(), System.getProperties());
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
        HttpOrigin.Proxy proxy = proxyFor(request);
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
