// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.AuditLog;
import io.freshet.broker.authentication.HttpMechanisms;
import io.freshet.broker.authentication.PasswordAuthenticator.Accepted;
import io.freshet.broker.authorization.DenialLogLimiter;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * Checks passwords and tokens on its own thread, since that takes milliseconds by design. Failures are delayed, rate-limited and audited. The
 * futures fail with DENIED for invalid credentials, and with THROTTLED after too many of them. Thread-safe.
 */
final class HttpAuthenticator implements AutoCloseable {
    /** More than the requests that the two HTTP listeners can have in progress. */
    private static final int MAX_WAITING = 2048;

    private static final int MAX_NAME_LENGTH = 200;
    private static final String WRONG_PASSWORD = "Wrong user or password";
    private static final String INVALID_TOKEN =
            "The access token is invalid; request a new token. A token ends when the user's password changes and, unless http.token.secret.key is set, when the broker that issued it stops";

    private final HttpMechanisms mechanisms;
    private final AccessTokens tokens;
    private final Clock clock;
    private final Scheduler scheduler;
    private final PasswordThrottle attempts;
    private final DenialLogLimiter denials;
    private final ExecutorService thread = Threads.pool("freshet-http-login", 1, MAX_WAITING);

    /** @param user the name whose credential was checked, which a principal builder may map to another principal */
    record Authenticated(String user, Identity identity) {}

    /** @param text the access token */
    record Issued(String text, long expirySeconds) {
        @Override
        public String toString() {
            return "access token";
        }
    }

    /**
     * One attempt.
     *
     * @param keys what its failure counts against, together with the address
     * @param subject for the audit log
     * @param failure for the client
     */
    private record Attempt(InetAddress address, List<String> keys, String subject, String failure) {
        List<String> counters() {
            return keys.stream()
                    .map(key -> address.getHostAddress() + " " + key)
                    .toList();
        }
    }

    HttpAuthenticator(HttpMechanisms mechanisms, AccessTokens tokens, Clock clock, Scheduler scheduler) {
        this.mechanisms = mechanisms;
        this.tokens = tokens;
        this.clock = clock;
        this.scheduler = scheduler;
        this.attempts = new PasswordThrottle(clock);
        this.denials = new DenialLogLimiter(clock);
    }

    /** Authenticates the first of the {@code readings} that is correct. */
    CompletableFuture<Authenticated> withPassword(List<Credentials> readings, InetAddress address) {
        return check(readings, address)
                .thenApply(accepted -> new Authenticated(accepted.account().user(), accepted.identity()));
    }

    /** Issues a token for the first of the {@code readings} that is correct. */
    CompletableFuture<Issued> issue(List<Credentials> readings, InetAddress address) {
        return check(readings, address).thenApply(accepted -> issue(accepted, clock.wallMs()));
    }

    /** Exchanges a valid token for a new one, within the maximum lifetime. */
    CompletableFuture<Issued> renew(String text, InetAddress address) {
        return parse(text, address).thenCompose(token -> {
            if (!token.claims().renewable()) {
                throw new FreshetException(
                        ErrorKind.DENIED,
                        "The access token cannot be renewed (see http.token.max.lifetime.ms); authenticate with the client credentials");
            }
            return check(token, address)
                    .thenApply(accepted -> issue(accepted, token.claims().authenticatedAtMs()));
        });
    }

    private Issued issue(Accepted accepted, long authenticatedAtMs) {
        AccessToken token = tokens.issue(accepted.account(), accepted.credential(), authenticatedAtMs);
        return new Issued(token.text(), tokens.expirySeconds());
    }

    /** Whether {@code token} is of a kind that this node can validate. */
    boolean validates(String token) {
        return AccessToken.isOwn(token) || !mechanisms.bearers().isEmpty();
    }

    /** Authenticates an access token of this cluster or of an identity provider. The identity ends when the token does. */
    CompletableFuture<Authenticated> withToken(String text, InetAddress address) {
        if (AccessToken.isOwn(text)) {
            return parse(text, address)
                    .thenCompose(token -> check(token, address))
                    .thenApply(accepted -> new Authenticated(accepted.account().user(), accepted.identity()));
        }
        // Counted per token, so that a client with an expired token does not block others behind the same proxy.
        Attempt attempt = new Attempt(
                address,
                List.of("token " + Sessions.hash(text)),
                "a bearer token",
                mechanisms.bearers().isEmpty()
                        ? "This broker accepts only bearer tokens from " + TokenEndpoint.PATH
                        : "The bearer token is invalid or has expired; the server log has the reason");
        return run(attempt, () -> {
            Identity identity = mechanisms.bearers().authenticate(text, address);
            return new Authenticated(identity.principal().getName(), identity);
        });
    }

    private CompletableFuture<AccessToken> parse(String text, InetAddress address) {
        Optional<AccessToken> token =
                AccessToken.parse(text).filter(parsed -> parsed.user().length() <= MAX_NAME_LENGTH);
        if (token.isEmpty()) {
            return reject(new Attempt(address, List.of(), "a malformed access token", INVALID_TOKEN));
        }
        if (tokens.remainingMs(token.get()) <= 0) {
            return reject(new Attempt(
                    address,
                    List.of(),
                    "an expired access token of user " + token.get().user(),
                    "The access token has expired; request a new token"));
        }
        return CompletableFuture.completedFuture(token.get());
    }

    /** Failures count against the token only, so that a client with an outdated token can still get a new one. */
    private CompletableFuture<Accepted> check(AccessToken token, InetAddress address) {
        Attempt attempt = new Attempt(
                address,
                List.of("token " + Sessions.hash(token.text())),
                "an access token of user " + token.user(),
                INVALID_TOKEN);
        return tokens.verify(token)
                .thenCompose(credential -> run(attempt, () -> {
                    byte[] verified = credential.orElseThrow(() -> new SaslAuthenticationException("invalid token"));
                    Identity identity = new Identity(
                            mechanisms.passwords().principal(token.account(), address),
                            Math.max(1, tokens.remainingMs(token)));
                    return new Accepted(identity, token.account(), verified);
                }));
    }

    /** Whether this broker signed the token that another broker asks about. */
    boolean confirm(PeerRequest request) {
        return tokens.confirm(request);
    }

    private CompletableFuture<Accepted> check(List<Credentials> readings, InetAddress address) {
        String user = readings.get(0).user();
        if (user.length() > MAX_NAME_LENGTH) {
            return CompletableFuture.failedFuture(new FreshetException(ErrorKind.DENIED, WRONG_PASSWORD));
        }
        List<String> keys = readings.stream()
                .map(reading -> "user " + reading.user())
                .distinct()
                .toList();
        return run(new Attempt(address, keys, "user " + user, WRONG_PASSWORD), () -> firstCorrect(readings, address));
    }

    /** Resets only the counter of the user who authenticated: another reading may be the name of another user. */
    private Accepted firstCorrect(List<Credentials> readings, InetAddress address) {
        for (Credentials reading : readings) {
            try {
                Accepted accepted = mechanisms.passwords().authenticate(reading.user(), reading.password(), address);
                attempts.succeeded(address.getHostAddress() + " user " + reading.user());
                return accepted;
            } catch (SaslAuthenticationException e) {
                continue;
            }
        }
        throw new SaslAuthenticationException("invalid username or password");
    }

    private <T> CompletableFuture<T> run(Attempt attempt, Supplier<T> check) {
        Optional<FreshetException> throttled = throttled(attempt);
        if (throttled.isPresent()) {
            return CompletableFuture.failedFuture(throttled.get());
        }
        try {
            return CompletableFuture.supplyAsync(() -> checkNow(attempt, check), thread)
                    .thenCompose(result -> result);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.THROTTLED, "Too many concurrent authentication attempts; retry in a second", e));
        }
    }

    /** Attempts that were queued ahead of this one may have failed in the meantime. */
    private <T> CompletableFuture<T> checkNow(Attempt attempt, Supplier<T> check) {
        Optional<FreshetException> throttled = throttled(attempt);
        if (throttled.isPresent()) {
            return CompletableFuture.failedFuture(throttled.get());
        }
        try {
            return CompletableFuture.completedFuture(check.get());
        } catch (SaslAuthenticationException e) {
            return reject(attempt);
        }
    }

    private Optional<FreshetException> throttled(Attempt attempt) {
        long waitMs =
                attempt.counters().stream().mapToLong(attempts::waitMs).max().orElse(0);
        return waitMs == 0
                ? Optional.empty()
                : Optional.of(new FreshetException(
                        ErrorKind.THROTTLED,
                        "Too many failed authentication attempts from this address; retry in " + (waitMs / 1000 + 1)
                                + " s"));
    }

    private <T> CompletableFuture<T> reject(Attempt attempt) {
        attempt.counters().forEach(attempts::failed);
        denials.logLine("HTTP authentication failed for " + attempt.subject + " from host = "
                        + attempt.address.getHostAddress())
                .ifPresent(AuditLog::write);
        CompletableFuture<T> response = new CompletableFuture<>();
        scheduler.schedule(
                mechanisms.failureDelayMs(),
                () -> response.completeExceptionally(new FreshetException(ErrorKind.DENIED, attempt.failure)));
        return response;
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
