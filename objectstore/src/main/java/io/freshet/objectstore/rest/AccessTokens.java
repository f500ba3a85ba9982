// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.http.ConnectionErrors;
import io.freshet.objectstore.http.HttpEndpoint;
import io.freshet.objectstore.http.HttpReply;
import io.freshet.objectstore.http.Refreshed;
import io.freshet.objectstore.http.RestRequest;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * OAuth 2.0 bearer tokens from a token endpoint. A token is renewed in the background after half of its remaining lifetime, and requests
 * continue through an outage of the endpoint until it expires.
 */
public final class AccessTokens implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(AccessTokens.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    /** The syntax of RFC 6750, which excludes anything that could end a header. */
    public static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]+");

    private final Source source;
    private final Clock clock;
    private final HttpEndpoint endpoint;
    private final ExecutorService thread = Threads.pool("freshet-store-credentials", 1, 1);
    private final Refreshed<Token> tokens;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1));

    /** A store that rejects every token must not cause a request for a new one each time. */
    private final LogLimiter discards = new LogLimiter(TIMEOUT);

    private volatile @Nullable Failure lastFailure;

    /**
     * @param request may read files, because it runs on a separate thread
     * @param advice what to check if no token is issued
     */
    public record Source(String name, URI url, Supplier<RestRequest> request, String advice) {}

    private record Token(String header, Duration usableFor) {}

    private record Failure(FreshetException error, long atNanos) {}

    public AccessTokens(Source source, RestSettings settings, Clock clock) {
        this.source = source;
        this.clock = clock;
        // Plain HTTP leads to the metadata service of this machine, which a proxy cannot reach.
        this.endpoint = new HttpEndpoint(
                source.url,
                source.url.getScheme().equals("https") ? settings.proxyFor(source.url) : null,
                "freshet-store-tokens",
                1,
                TIMEOUT);
        this.tokens = new Refreshed<>(this::load, Token::usableFor, clock);
    }

    /** Validates the address of a token endpoint, which {@code setting} contains. */
    public static URI url(String setting, String value) {
        try {
            URI url = URI.create(value);
            if (url.getHost() != null && url.getUserInfo() == null && value.matches("https?://[^?#]*")) {
                return url;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, with an example.
        }
        throw new FreshetException(
                ErrorKind.INVALID, setting + " does not contain a valid address; use https://HOST or http://HOST:PORT");
    }

    @Override
    public CompletableFuture<?> authorize(RestRequest request) {
        return tokens.get().thenAccept(token -> request.header("authorization", token.header));
    }

    @Override
    public boolean discard(RestRequest rejected) {
        tokens.invalidateIf(token ->
                token.header.equals(rejected.headers().get("authorization")) && discards.tryAcquire(clock.nanoTime()));
        return true;
    }

    private CompletableFuture<Token> load() {
        Failure recent = lastFailure;
        if (recent != null && clock.nanoTime() - recent.atNanos < PAUSE_AFTER_FAILURE.toNanos()) {
            return CompletableFuture.failedFuture(recent.error);
        }
        return RetryLoop.start(() -> CompletableFuture.supplyAsync(source.request, thread))
                .thenCompose(endpoint::send)
                .handle((reply, error) -> {
                    if (error == null) {
                        return tokenOf(reply);
                    }
                    throw FreshetException.unwrap(error) instanceof FreshetException unreadable
                            ? failure(ErrorKind.DENIED, String.valueOf(unreadable.getMessage()))
                            : failure(ErrorKind.UNAVAILABLE, ConnectionErrors.describe(FreshetException.unwrap(error)));
                });
    }

    private Token tokenOf(HttpReply reply) {
        JsonNode json = Json.orMissing(reply.text());
        if (!reply.isSuccess()) {
            // A metadata service responds with 404 or 410 while it starts or is updated.
            boolean isRejected = reply.status() == 400 || reply.status() == 401 || reply.status() == 403;
            String reason = json.has("error")
                    ? json.path("error").asText() + " "
                            + json.path("error_description").asText()
                    : reply.text();
            throw failure(
                    isRejected ? ErrorKind.DENIED : ErrorKind.UNAVAILABLE,
                    ("status " + reply.status() + " " + RestClient.firstLine(reason)).strip());
        }
        String token = json.path("access_token").asText();
        long seconds = json.path("expires_in").asLong();
        // Azure's metadata service returns cached tokens, and counts expires_in from the time of issue.
        long secondsLeft = json.path("expires_on").asLong() - clock.wallMs() / 1_000;
        if (!TOKEN.matcher(token).matches() || seconds <= 0) {
            throw failure(ErrorKind.UNAVAILABLE, "the response has no valid access_token and expires_in");
        }
        Duration lifetime =
                Duration.ofSeconds(Math.min(secondsLeft > 0 ? Math.min(seconds, secondsLeft) : seconds, 86_400));
        return new Token("Bearer " + token, lifetime.minus(lifetime.dividedBy(20)));
    }

    private FreshetException failure(ErrorKind kind, String reason) {
        String message = "Cannot get an access token from " + describe() + ": " + reason + "; " + source.advice;
        if (warnings.tryAcquire(clock.nanoTime())) {
            LOG.warn(message);
        }
        Failure failure = new Failure(new FreshetException(kind, message), clock.nanoTime());
        lastFailure = failure;
        return failure.error;
    }

    @Override
    public String describe() {
        return source.name + " at " + source.url;
    }

    @Override
    public void close() {
        thread.shutdown();
        endpoint.close();
    }
}
