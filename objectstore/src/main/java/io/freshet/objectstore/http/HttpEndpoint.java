// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.runtime.Clock;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A base URL and its connections. Thread-safe. */
public final class HttpEndpoint implements AutoCloseable {
    private final URI url;
    private final HttpOrigin origin;
    private final HttpPool pool;
    private final Duration timeout;

    /**
     * @param proxy null for direct connections
     * @param timeout of a request, besides one second for each MiB that it transfers
     */
    public HttpEndpoint(URI url, @Nullable HttpProxy proxy, String threadName, int maxConnections, Duration timeout) {
        boolean isSecure = url.getScheme().equals("https");
        int port = url.getPort() >= 0 ? url.getPort() : isSecure ? 443 : 80;
        this.url = url;
        this.origin = new HttpOrigin(
                InetSocketAddress.createUnresolved(url.getHost(), port),
                isSecure ? TlsChoice.newContext(url, null) : null,
                proxy);
        this.pool = new HttpPool(threadName, maxConnections, timeout, Clock.system());
        this.timeout = timeout;
    }

    /** The path of the base URL, without a final slash. */
    public static String basePath(URI url) {
        return url.getRawPath().replaceFirst("/+$", "");
    }

    /** As {@link HttpPool#send}. */
    public CompletableFuture<HttpReply> send(RestRequest request) {
        RangeTarget target = request.target();
        long sizeBytes = target == null ? request.body().sizeBytes() : target.sizeBytes();
        return pool.send(new HttpCall(
                origin,
                () -> head(request),
                request.body(),
                target,
                timeout.plusSeconds(sizeBytes >> 20),
                request::isConfirmed));
    }

    private HttpRequest head(RestRequest request) {
        String path = basePath(url) + request.path();
        HttpRequest head = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(request.method()),
                (path.isEmpty() ? "/" : path)
                        + (request.query().isEmpty() ? "" : "?" + RestRequest.encode(request.query())));
        head.headers().set(HttpHeaderNames.HOST, url.getRawAuthority()).set(HttpHeaderNames.USER_AGENT, "Freshet");
        request.headers().forEach(head.headers()::set);
        if (!head.method().equals(HttpMethod.GET) && !head.method().equals(HttpMethod.HEAD)) {
            head.headers().set(HttpHeaderNames.CONTENT_LENGTH, request.body().sizeBytes());
        }
        return head;
    }

    @Override
    public void close() {
        pool.close();
    }
}
