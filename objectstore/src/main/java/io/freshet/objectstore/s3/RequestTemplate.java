// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.objectstore.http.HttpOrigin;
import io.freshet.objectstore.http.RestRequest;
import io.freshet.objectstore.http.TlsChoice;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SelectedAuthScheme;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkInternalExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.Identity;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * The address, credentials and signer that the SDK selects for the objects of a bucket. They are taken from a request that the SDK prepares
 * but does not send. Its rules for endpoints, profiles and the sessions of directory buckets thus apply without being implemented again.
 */
final class RequestTemplate<T extends Identity> {
    private static final String KEY = "template";
    private static final String USER_AGENT = "User-Agent";
    private static final ExecutionAttribute<CompletableFuture<RequestTemplate<?>>> RESULT =
            new ExecutionAttribute<>("FreshetRequestTemplate");

    /** Must be installed in the client that is passed to {@link #resolve}. */
    static final ExecutionInterceptor INTERCEPTOR = new ExecutionInterceptor() {
        @Override
        public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
            CompletableFuture<RequestTemplate<?>> result = attributes.getAttribute(RESULT);
            if (result != null) {
                result.complete(new RequestTemplate<>(
                        context.httpRequest(),
                        attributes.getAttribute(SdkInternalExecutionAttribute.SELECTED_AUTH_SCHEME)));
                throw new CancellationException("A template is not sent");
            }
        }
    };

    private final SdkHttpRequest prepared;
    private final String bucketPath;
    private final SelectedAuthScheme<T> scheme;
    private final T identity;

    private RequestTemplate(SdkHttpRequest prepared, SelectedAuthScheme<T> scheme) {
        this.prepared = prepared;
        this.bucketPath =
                prepared.encodedPath().substring(0, prepared.encodedPath().length() - KEY.length());
        this.scheme = scheme;
        this.identity = Objects.requireNonNull(scheme.identity().getNow(null));
    }

    /** Blocks while the SDK fetches credentials or creates a session. */
    static CompletableFuture<RequestTemplate<?>> resolve(S3AsyncClient client, String bucket) {
        CompletableFuture<RequestTemplate<?>> result = new CompletableFuture<>();
        client.headObject(r ->
                        r.bucket(bucket).key(KEY).overrideConfiguration(c -> c.putExecutionAttribute(RESULT, result)))
                .whenComplete((response, error) -> result.completeExceptionally(
                        error != null
                                ? error
                                : new IllegalStateException("The client has no interceptor for templates")));
        return result;
    }

    /** Can block, so that later requests need not. */
    void selectRoute() {
        ProxyRoutes.proxyFor(prepared);
    }

    HttpOrigin newOrigin() {
        return originOf(prepared);
    }

    /** Uses the same proxy, trust store and client certificate as the SDK. */
    static HttpOrigin originOf(SdkHttpRequest prepared) {
        return originOf(prepared, ProxyRoutes.proxyFor(prepared));
    }

    static HttpOrigin originOf(SdkHttpRequest prepared, @Nullable HttpProxy proxy) {
        return new HttpOrigin(
                InetSocketAddress.createUnresolved(prepared.host(), prepared.port()),
                prepared.protocol().equals("https") ? newTlsContext(prepared) : null,
                proxy);
    }

    private static SslContext newTlsContext(SdkHttpRequest prepared) {
        KeyManager[] keys = SystemPropertyTlsKeyManagersProvider.create().keyManagers();
        return TlsChoice.newContext(prepared.getUri(), keys != null && keys.length > 0 ? keys[0] : null);
    }

    SdkHttpRequest.Builder request(SdkHttpMethod method, String key) {
        return SdkHttpRequest.builder()
                .method(method)
                .protocol(prepared.protocol())
                .host(prepared.host())
                .port(prepared.port())
                .encodedPath(bucketPath + RestRequest.encode(key).replace("%2F", "/"))
                .putHeader(USER_AGENT, prepared.matchingHeaders(USER_AGENT));
    }

    /** The signature covers the body only through its checksum header, as with the SDK's client. */
    HttpRequest sign(SdkHttpRequest request, Instant now) {
        SignRequest.Builder<T> signing = SignRequest.builder(identity).request(request);
        scheme.authSchemeOption().forEachSignerProperty(signing::putProperty);
        signing.putProperty(AwsV4FamilyHttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                .putProperty(HttpSigner.SIGNING_CLOCK, java.time.Clock.fixed(now, ZoneOffset.UTC));
        return headOf(scheme.signer().sign(signing.build()).request());
    }

    static HttpRequest headOf(SdkHttpRequest signed) {
        HttpRequest head = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(signed.method().name()),
                (signed.encodedPath().isEmpty() ? "/" : signed.encodedPath())
                        + signed.encodedQueryParameters()
                                .map(query -> "?" + query)
                                .orElse(""));
        signed.forEachHeader((name, values) -> head.headers().add(name, values));
        if (!head.headers().contains(HttpHeaderNames.HOST)) {
            // The signer adds this header, except for anonymous credentials.
            head.headers().add(HttpHeaderNames.HOST, signed.getUri().getRawAuthority());
        }
        return head;
    }
}
