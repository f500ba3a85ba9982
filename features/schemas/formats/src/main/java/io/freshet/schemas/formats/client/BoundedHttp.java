// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.common.runtime.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that connects to the next address of a name if one fails, which the JDK's does not. It uses the configured
 * proxy, follows no redirects, and bounds the size and the total time of each response. Thread-safe.
 */
public final class BoundedHttp implements AutoCloseable {
    static final int MAX_BODY_BYTES = 4 << 20;

    private static final int MAX_REQUESTS = 1024;
    private static final int CONNECTS_PER_TIMEOUT = 3;

    /** Lookups and sockets ignore interrupts, so they do not run on the caller's thread. */
    private final ExecutorService threads = Threads.growingPool("freshet-http-client", MAX_REQUESTS);

    private final AddressFailover client;

    /** @param body truncated one byte after {@link #MAX_BODY_BYTES} */
    @SuppressWarnings("ArrayRecordComponent")
    public record Response(int status, byte[] body) {}

    /** @param tls null for the JVM's default */
    public BoundedHttp(@Nullable SSLContext tls) {
        this(tls, SystemDefaultDnsResolver.INSTANCE);
    }

    BoundedHttp(@Nullable SSLContext tls, DnsResolver resolver) {
        this(tls, resolver, new ServiceRoutes(System.getenv(), System.getProperties()));
    }

    BoundedHttp(@Nullable SSLContext tls, DnsResolver resolver, ServiceRoutes routes) {
        Http1Config limits = Http1Config.custom()
                .setMaxLineLength(32 << 10)
                .setMaxHeaderCount(128)
                .build();
        var connections = PoolingHttpClientConnectionManagerBuilder.create()
                .setDnsResolver(resolver)
                .setTlsSocketStrategy(new DefaultClientTlsStrategy(tls == null ? SSLContexts.createDefault() : tls))
                .setDefaultTlsConfig(TlsConfig.custom()
                        .setHandshakeTimeout(Timeout.ofMinutes(1))
                        .build())
                .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                        .http1Config(limits)
                        .build())
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                        .build())
                .setMaxConnPerRoute(MAX_REQUESTS)
                .setMaxConnTotal(MAX_REQUESTS);
        CloseableHttpClient plain = HttpClients.custom()
                .setConnectionManager(connections.build())
                .setRoutePlanner(routes)
                .setDefaultCredentialsProvider(routes)
                .disableRedirectHandling()
                .disableAutomaticRetries()
                .disableContentCompression()
                .disableCookieManagement()
                .disableConnectionState()
                .build();
        client = new AddressFailover(plain, resolver);
    }

    /** @param body of a POST, or null for a GET */
    @SuppressWarnings("deprecation") // the replacement of setConnectTimeout cannot differ between requests
    public Response send(URI url, Map<String, String> headers, byte @Nullable [] body, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        HttpUriRequestBase request = new HttpUriRequestBase(body == null ? "GET" : "POST", url);
        // The library rejects a URL with a user name.
        request.setAuthority(new URIAuthority(request.getAuthority().getHostName(), url.getPort()));
        headers.forEach(request::addHeader);
        request.setEntity(body == null ? null : new ByteArrayEntity(body, null));
        request.setConfig(RequestConfig.custom()
                .setConnectTimeout(Timeout.ofMilliseconds(timeout.toMillis() / CONNECTS_PER_TIMEOUT + 1))
                .setTargetPreferredAuthSchemes(List.of())
                .setProtocolUpgradeEnabled(false)
                .build());
        HttpClientContext context = HttpClientContext.create();
        try {
            return threads.submit(() -> executeWithRetries(request, context))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            client.recordFailure(request, context);
            throw e;
        } catch (RejectedExecutionException e) {
            throw new ExecutionException(e);
        } finally {
            // Closes the connection of an unfinished exchange.
            request.cancel();
        }
    }

    private Response executeWithRetries(HttpUriRequestBase request, HttpClientContext context) throws IOException {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return execute(request, context);
            } catch (ConnectTimeoutException e) {
                if (request.isCancelled()) {
                    throw e;
                }
            } catch (NoHttpResponseException e) {
                // The server may have just closed an idle connection.
                if (!isFirst || request.getEntity() != null) {
                    throw e;
                }
            }
        }
    }

    private Response execute(HttpUriRequestBase request, HttpClientContext context) throws IOException {
        // Reading to the end releases the connection, and otherwise send() does. Closing would read the whole body.
        var response = client.executeOpen(null, request, context);
        HttpEntity entity = response.getEntity();
        return new Response(
                response.getCode(),
                entity == null ? new byte[0] : entity.getContent().readNBytes(MAX_BODY_BYTES + 1));
    }

    @Override
    public void close() {
        threads.shutdown();
        client.close(CloseMode.IMMEDIATE);
    }
}
