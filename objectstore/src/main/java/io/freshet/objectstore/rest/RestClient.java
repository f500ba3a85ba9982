// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.rest;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyVariables;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.http.ConnectionErrors;
import io.freshet.objectstore.http.HttpEndpoint;
import io.freshet.objectstore.http.HttpReply;
import io.freshet.objectstore.http.ProxyPages;
import io.freshet.objectstore.http.RestRequest;
import io.freshet.objectstore.metrics.RequestMeter;
import io.freshet.objectstore.retry.Retries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Authorizes and sends the requests of one store, and turns unexpected responses into errors. Thread-safe; no call blocks. */
public final class RestClient implements AutoCloseable {
    /** The checksum of a larger body would stall the caller, which can be an event loop or the scheduler. */
    private static final int MAX_INLINE_BYTES = 1 << 20;

    private static final int MAX_WAITING_REQUESTS = 10_000;
    private static final int MAX_QUOTED_CHARS = 400;

    private final RestSettings settings;
    private final RestApi api;
    private final Credentials credentials;
    private final Retries retries;
    private final RequestMeter meter;
    private final HttpEndpoint reads;
    private final HttpEndpoint others;
    private final ExecutorService checksums =
            Threads.pool("freshet-store-checksum", Runtime.getRuntime().availableProcessors(), MAX_WAITING_REQUESTS);

    /**
     * One operation on a key.
     *
     * @param request called for each attempt
     * @param sizeBytes of the records in its body
     */
    public record Call(String op, String key, long sizeBytes, Supplier<RestRequest> request) {}

    RestClient(RestSettings settings, RestApi api, Credentials ownedCredentials, Retries retries, RequestMeter meter) {
        this.settings = settings;
        this.api = api;
        this.credentials = ownedCredentials;
        this.retries = retries;
        this.meter = meter;
        this.reads = endpoint(settings, "freshet-store-read");
        this.others = endpoint(settings, "freshet-store-write");
    }

    private static HttpEndpoint endpoint(RestSettings settings, String threadName) {
        return new HttpEndpoint(
                settings.endpoint(),
                settings.proxyFor(settings.endpoint()),
                threadName,
                settings.maxConnections(),
                settings.timeout());
    }

    /** Sends one request of an upload in parts, which is counted and retried independently. */
    public CompletableFuture<HttpReply> sendRetried(Call call, Predicate<HttpReply> isExpected) {
        return retried(call, () -> send(call, isExpected, reply -> reply));
    }

    <T> CompletableFuture<T> retried(Call call, Supplier<CompletableFuture<T>> attempt) {
        return retries.run(call.op, () -> meter.measure(call.op, call.sizeBytes, attempt));
    }

    /** One attempt. */
    <T> CompletableFuture<T> send(Call call, Predicate<HttpReply> isExpected, Function<HttpReply, T> reader) {
        return RetryLoop.start(() -> call.sizeBytes > MAX_INLINE_BYTES
                        ? CompletableFuture.supplyAsync(call.request, checksums)
                        : CompletableFuture.completedFuture(call.request.get()))
                .thenCompose(request -> authorized(request)
                        .thenCompose(reply -> reply.status() == 401 && credentials.discard(request)
                                ? authorized(request)
                                : CompletableFuture.completedFuture(reply))
                        .thenApply(reply -> {
                            if (!isExpected.test(reply)) {
                                throw rejection(call, request, reply);
                            }
                            return reader.apply(reply);
                        }))
                .exceptionally(error -> {
                    // After a broken connection or a malformed response, the request may have taken effect.
                    Throwable cause = FreshetException.unwrap(error);
                    throw cause instanceof FreshetException known
                            ? known
                            : failure(
                                    call,
                                    ErrorKind.UNAVAILABLE,
                                    ConnectionErrors.describe(cause),
                                    ConnectionErrors.isCertificateRejected(cause)
                                            ? ConnectionErrors.CERTIFICATE_ADVICE
                                            : advice(call, ErrorKind.UNAVAILABLE) + ProxyVariables.advice(),
                                    cause);
                });
    }

    private CompletableFuture<HttpReply> authorized(RestRequest request) {
        return credentials
                .authorize(request)
                .thenCompose(done -> (request.target() != null ? reads : others).send(request));
    }

    private FreshetException rejection(Call call, RestRequest request, HttpReply reply) {
        RestApi.Failure failure = api.failureOf(reply);
        String id = api.requestId(request, reply);
        String reason = ("status " + reply.status() + " " + failure.text()).strip()
                + (id.isEmpty() ? "" : " (request ID " + id + ")");
        ErrorKind kind =
                ProxyPages.isRejection(reply) && !api.isAbsentInRead(reply) ? ErrorKind.UNAVAILABLE : failure.kind();
        String advice = failure.advice();
        if (advice == null) {
            boolean isOfSettings = kind == ErrorKind.DENIED && reply.status() != 401 && reply.status() != 403;
            advice = advice(call, isOfSettings ? ErrorKind.INVALID : kind);
        }
        if (kind == ErrorKind.MISSING
                && (call.op.equals("stat") || (call.op.equals("read") && !api.isAbsentInRead(reply)))) {
            kind = ErrorKind.DENIED; // a missing bucket or the page of a proxy does not show that the object is lost
        }
        // The cause shows to callers that the store has reported the error, and that the message has advice.
        return failure(call, kind, reason, advice, new FreshetException(kind, reason));
    }

    private String advice(Call call, ErrorKind kind) {
        return switch (kind) {
            case DENIED ->
                "check the credentials (" + credentials.describe() + "), that they have " + api.permission()
                        + ", and this machine's clock";
            case MISSING ->
                "check that '" + settings.bucket() + "' exists"
                        + (call.op.equals("list") ? "" : " and reload the metadata that refers to the object");
            case THROTTLED -> "the store is throttling requests: retry later";
            case UNAVAILABLE ->
                "retry; if the error persists, check the network and the endpoint " + settings.endpoint();
            case CORRUPT -> "the object ends before the requested range: check the metadata that refers to this range";
            default -> "check the object store URI and the settings of '" + settings.bucket() + "'";
        };
    }

    private FreshetException failure(Call call, ErrorKind kind, String reason, String advice, Throwable cause) {
        return new FreshetException(
                kind,
                settings.name() + ": " + call.op + " of '" + call.key + "' failed: " + reason + "; " + advice,
                cause);
    }

    /** The part of a server's message that is quoted in an error. */
    public static String firstLine(String message) {
        String line = message.strip().lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), MAX_QUOTED_CHARS));
    }

    @Override
    public void close() {
        checksums.shutdown();
        reads.close();
        others.close();
        credentials.close();
    }
}
