// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.Audit;
import io.freshet.broker.authentication.PasswordLogins;
import io.freshet.broker.rights.Refusals;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * Checks names and passwords on a thread of its own, since that takes milliseconds by design. Wrong ones are answered late, and told to the audit
 * log. Safe for use by many threads.
 */
final class Logins implements AutoCloseable {
    /** As many as the console has connections, each of which waits for its answer. */
    private static final int MOST_WAITING = 256;

    private static final int LONGEST_NAME = 200;

    private final PasswordLogins passwords;
    private final Scheduler scheduler;
    private final Attempts attempts;
    private final Refusals refusals;
    private final ExecutorService thread = Threads.pool("freshet-http-login", 1, MOST_WAITING);

    Logins(PasswordLogins passwords, Clock clock, Scheduler scheduler) {
        this.passwords = passwords;
        this.scheduler = scheduler;
        this.attempts = new Attempts(clock);
        this.refusals = new Refusals(clock);
    }

    /** Fails with DENIED for a wrong name or password, and with THROTTLED for too many of them. */
    CompletableFuture<Identity> login(String user, String password, InetAddress address) {
        if (user.length() > LONGEST_NAME) {
            return CompletableFuture.failedFuture(wrong());
        }
        String who = address.getHostAddress() + " " + user;
        long waitMs = attempts.waitMs(who);
        if (waitMs > 0) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.THROTTLED,
                    "Too many wrong passwords for this user from this address; retry in " + (waitMs / 1000 + 1)
                            + " s"));
        }
        CompletableFuture<Identity> answer = new CompletableFuture<>();
        try {
            thread.execute(() -> check(user, password, address, answer));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new FreshetException(
                    ErrorKind.THROTTLED, "Too many concurrent authentication attempts; retry in a second", e));
        }
        return answer;
    }

    private void check(String user, String password, InetAddress address, CompletableFuture<Identity> answer) {
        String who = address.getHostAddress() + " " + user;
        try {
            Identity identity = passwords.login(user, password, address);
            attempts.succeeded(who);
            answer.complete(identity);
        } catch (SaslAuthenticationException e) {
            attempts.failed(who);
            refusals.tell("HTTP authentication failed for user " + user + " from host = " + address.getHostAddress())
                    .ifPresent(Audit::write);
            scheduler.schedule(passwords.failureDelayMs(), () -> answer.completeExceptionally(wrong()));
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private static FreshetException wrong() {
        return new FreshetException(ErrorKind.DENIED, "Wrong user or password");
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
