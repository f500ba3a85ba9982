// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to a server that a user has chosen. It follows no redirects, bounds the size and the total time of
 * each response, and keeps the server's text out of error messages. Thread-safe.
 */
final class RegistryHttp {
    static final int MAX_RESPONSE_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RegistryHttp.class);
    private static final int MAX_JSON_TOKENS = 200_000;
    private static final int NODE_BYTES = 32;
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_JSON_TOKENS)
                    .build())
            .build());

    /** Shared, because a client has a thread and cannot be closed. */
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();

    /** @param body a missing node if it is not JSON, such as the error page of a proxy */
    record Response(int status, JsonNode body, int sizeBytes) {
        /** An estimate for the parsed body, whose nodes can be far larger than their text. */
        long heapBytes() {
            return sizeBytes + NODE_BYTES * nodeCount(body);
        }

        private static long nodeCount(JsonNode node) {
            long count = 1;
            for (JsonNode child : node) {
                count += nodeCount(child);
            }
            return count;
        }
    }

    /** The message completes the sentence "The schema registry ...", and may be shown to users. */
    static final class Failure extends Exception {
        Failure(String problem) {
            super(problem);
        }
    }

    private RegistryHttp() {}

    static Response get(URI base, String path, Map<String, String> headers, Duration timeout) throws Failure {
        String prefix = base.toString();
        int end = prefix.length();
        while (prefix.charAt(end - 1) == '/') {
            end--;
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(prefix.substring(0, end) + path))
                .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        return send(request, headers, timeout);
    }

    static Response post(URI url, String form, Map<String, String> headers, Duration timeout) throws Failure {
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .header("Accept", "application/json")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
        return send(request, headers, timeout);
    }

    private static Response send(HttpRequest.Builder builder, Map<String, String> headers, Duration timeout)
            throws Failure {
        headers.forEach(builder::header);
        HttpRequest request = builder.timeout(timeout).build();
        CompletableFuture<HttpResponse<byte[]>> pending = CLIENT.sendAsync(request, head -> new BoundedBody());
        try {
            HttpResponse<byte[]> response = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Response(response.statusCode(), parse(response.body()), response.body().length);
        } catch (TimeoutException e) {
            throw failure(e, timeout);
        } catch (ExecutionException e) {
            LOG.debug(
                    "A request to {} for a schema or a token failed",
                    request.uri().getHost(),
                    e);
            throw failure(e, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while waiting for the schema registry", e);
        } finally {
            // Closes the connection of an unfinished exchange.
            pending.cancel(true);
        }
    }

    /** The messages of the HTTP client can quote the response. */
    private static Failure failure(Exception error, Duration timeout) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof Failure known) {
                return known;
            } else if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
                return new Failure("did not send a complete response within " + timeout.toMillis() + " ms");
            } else if (cause instanceof SSLException) {
                return new Failure("failed the TLS handshake; check its certificate and the JVM's truststore");
            } else if (cause instanceof ConnectException) {
                return new Failure("is not responding: the host is unknown or does not accept the connection");
            }
        }
        return new Failure("closed the connection or sent an invalid HTTP response");
    }

    static JsonNode parse(byte[] body) {
        try {
            return JSON.readTree(body);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /** Collects a body, and cancels the exchange when the body exceeds the limit. */
    private static final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
        private final CompletableFuture<byte[]> body = new CompletableFuture<>();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private Flow.@Nullable Subscription subscription;

        @Override
        public CompletionStage<byte[]> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription started) {
            subscription = started;
            started.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                if (buffer.remaining() > MAX_RESPONSE_BYTES - bytes.size()) {
                    body.completeExceptionally(
                            new Failure("sent a response of more than " + MAX_RESPONSE_BYTES + " bytes"));
                    if (subscription != null) {
                        subscription.cancel();
                    }
                    return;
                }
                byte[] part = new byte[buffer.remaining()];
                buffer.get(part);
                bytes.writeBytes(part);
            }
        }

        @Override
        public void onError(Throwable error) {
            body.completeExceptionally(error);
        }

        @Override
        public void onComplete() {
            body.complete(bytes.toByteArray());
        }
    }
}
