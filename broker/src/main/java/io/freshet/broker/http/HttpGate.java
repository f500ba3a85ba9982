// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.Rights;
import io.freshet.broker.authentication.HttpTls;
import io.freshet.broker.authentication.PasswordLogins;
import io.freshet.broker.http.Permission.Authentication;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.console.Visitor;
import io.freshet.console.WebGate;
import io.freshet.console.WebGate.Passage;
import io.freshet.console.WebReply;
import io.freshet.console.WebRequest;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates HTTP callers and enforces each route's {@link Permission}. Where Kafka clients authenticate with passwords, HTTP callers use the
 * same credentials and have the same ACLs, through a console session or HTTP Basic. Thread-safe; never blocks.
 */
public final class HttpGate implements MetadataNode.ImageListener, AutoCloseable {

    private static final long IDLE_MS = 3_600_000;
    private static final long LONGEST_MS = 12 * IDLE_MS;
    /** So long a program that sends its password each time is not asked for it anew. */
    private static final long BASIC_MS = 60_000;

    private static final String ADVICE =
            "Authenticate as a Kafka user: log in to the console, or use curl -u USER or --command-config FILE";

    private final HttpLogin login;
    private final Parts parts;
    private final Sessions sessions;
    private final Sessions basics;
    /** So that what is remembered of passwords is of no use elsewhere. */
    private final String salt;

    private volatile @Nullable Served served;

    /**
     * What the gate works with.
     *
     * @param tls of the listener; null for plain HTTP
     */
    public record Parts(
            int nodeId,
            Clock clock,
            Scheduler scheduler,
            Randomness randomness,
            @Nullable HttpTls tls) {
        private boolean asksForCertificates() {
            return tls != null && tls.asksForCertificates();
        }
    }

    /** @param logins null where nobody is asked for a login */
    private record Served(@Nullable Logins logins, Rights rights) {}

    public HttpGate(HttpLogin login, Parts parts) {
        this.login = login;
        this.parts = parts;
        this.sessions = new Sessions(IDLE_MS, LONGEST_MS, parts.clock);
        this.basics = new Sessions(BASIC_MS, BASIC_MS, parts.clock);
        this.salt = newSecret();
    }

    /** From now on pages with data are served, to those whom {@code passwords} knows. */
    public void serve(PasswordLogins passwords, Rights rights) {
        boolean isAsked = login != HttpLogin.NONE && (!passwords.isEmpty() || parts.asksForCertificates());
        served = new Served(isAsked ? new Logins(passwords, parts.clock, parts.scheduler) : null, rights);
    }

    /** Whether users log in here. */
    public boolean asksForLogin() {
        Served now = served;
        return now != null && now.logins != null;
    }

    /** The gate of a route. Denied requests get a response in the route's error format. */
    WebGate requiring(Permission permission, ErrorFormat errors) {
        if (permission.authentication() == Authentication.METRICS && login != HttpLogin.ALL) {
            return WebGate.OPEN;
        }
        return request -> admit(request, permission, errors);
    }

    private CompletionStage<Passage> admit(WebRequest request, Permission permission, ErrorFormat errors) {
        Served now = served;
        if (now == null) {
            return rejected(request, errors.replyTo(request, stillStarting()));
        }
        Logins logins = now.logins;
        if (logins == null) {
            return permission.authentication() == Authentication.METRICS
                    ? rejected(
                            request,
                            errors.reply(
                                    403,
                                    "http.login=all requires authentication, but this node has no password listener"))
                    : CompletableFuture.completedFuture(authorize(request, permission, errors));
        }
        return user(logins, request).handle((user, error) -> {
            if (error != null) {
                return new Passage(request, GateReplies.loginFailure(request, error));
            }
            if (user.isEmpty() && permission.authentication() != Authentication.OPTIONAL) {
                return new Passage(request, GateReplies.login(request, ADVICE));
            }
            return authorize(user.map(request::from).orElse(request), permission, errors);
        });
    }

    private static CompletionStage<Passage> rejected(WebRequest request, WebReply response) {
        return CompletableFuture.completedFuture(new Passage(request, response));
    }

    private Passage authorize(WebRequest request, Permission permission, ErrorFormat errors) {
        try {
            permission.check().require(new HttpCall(request, this));
            return Passage.of(request);
        } catch (RuntimeException e) {
            return new Passage(request, errors.replyTo(request, e));
        }
    }

    static FreshetException stillStarting() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "This node is still starting; retry");
    }

    private CompletableFuture<Optional<KafkaPrincipal>> user(Logins logins, WebRequest request) {
        Optional<String> header = request.header("Authorization").filter(BasicCredentials::isBasic);
        if (header.isEmpty()) {
            return CompletableFuture.completedFuture(SessionCookie.of(request, parts.nodeId)
                    .flatMap(sessions::find)
                    .or(() -> userOfCertificate(request.visitor())));
        }
        Optional<KafkaPrincipal> known = basics.find(salt + header.get());
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known);
        }
        BasicCredentials given;
        try {
            given = BasicCredentials.of(header.get());
        } catch (FreshetException e) {
            return CompletableFuture.failedFuture(e);
        }
        return logins.login(given.user(), given.password(), request.visitor().address())
                .thenApply(identity -> {
                    basics.begin(salt + header.get(), given.user(), identity);
                    return Optional.of(identity.principal());
                });
    }

    private Optional<KafkaPrincipal> userOfCertificate(Visitor visitor) {
        return parts.tls == null || visitor.tls() == null
                ? Optional.empty()
                : parts.tls.user(visitor.address(), visitor.tls());
    }

    /** The permissions of an admitted request's sender. */
    Viewer viewer(WebRequest request) {
        Served now = served;
        Visitor visitor = request.visitor();
        if (now == null) {
            throw stillStarting();
        }
        return visitor.user() instanceof KafkaPrincipal user
                ? new Viewer(
                        new HttpCaller(user, visitor.address(), request.method() + " " + request.path()), now.rights)
                : new Viewer(null, now.rights);
    }

    /** Begins a session; its secret is for the visitor only. */
    CompletableFuture<String> begin(String user, String password, Visitor visitor) {
        Served now = served;
        if (now == null || now.logins == null) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID,
                    "Authentication is not enabled on this listener; see docs/guides/http-security.md"));
        }
        return now.logins.login(user, password, visitor.address()).thenApply(identity -> begin(user, identity));
    }

    private String begin(String user, Identity identity) {
        String secret = newSecret();
        sessions.begin(secret, user, identity);
        return secret;
    }

    void end(WebRequest request) {
        SessionCookie.of(request, parts.nodeId).ifPresent(sessions::end);
    }

    private String newSecret() {
        return parts.randomness.nextUuid().toString() + parts.randomness.nextUuid();
    }

    /** A user whose password was changed, or who was removed, logs in anew. */
    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.scramDelta() != null) {
            delta.scramDelta()
                    .changes()
                    .values()
                    .forEach(users -> users.keySet().forEach(user -> {
                        sessions.endOf(user);
                        basics.endOf(user);
                    }));
        }
    }

    @Override
    public void close() {
        Served now = served;
        if (now != null && now.logins != null) {
            now.logins.close();
        }
    }
}
