// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.Rights;
import io.freshet.broker.authentication.HttpMechanisms;
import io.freshet.broker.authentication.HttpTls;
import io.freshet.broker.config.HttpTokenSettings;
import io.freshet.broker.http.Logins.Authenticated;
import io.freshet.broker.http.Permission.Authentication;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.broker.peers.QuestionRouter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.http.Visitor;
import io.freshet.http.WebGate;
import io.freshet.http.WebGate.Passage;
import io.freshet.http.WebReply;
import io.freshet.http.WebRequest;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates HTTP callers and enforces each route's {@link Permission}. HTTP callers use the credentials of Kafka clients and have
 * the same ACLs, through a console session, HTTP Basic, a bearer token or a client certificate. Thread-safe; never blocks.
 */
public final class HttpGate implements MetadataNode.ImageListener, AutoCloseable {

    private static final long IDLE_MS = 3_600_000;
    private static final long LONGEST_MS = 12 * IDLE_MS;
    /** How long the result of checking an Authorization header is cached. */
    private static final long HEADER_MS = 60_000;

    private static final String BEARER = "bearer ";

    private static final String ADVICE =
            "Authenticate as a Kafka user: log in to the console, use curl -u USER or --command-config FILE,"
                    + " or set credential=USER:PASSWORD in an Iceberg client";

    private final HttpLogin login;
    private final Parts parts;
    private final Sessions sessions;
    private final Sessions headers;
    /** So that what is remembered of passwords is of no use elsewhere. */
    private final String salt;

    private final AtomicLong credentialChanges = new AtomicLong();
    /** Concurrent requests with the same credentials share one check. */
    private final Map<Check, CompletableFuture<Optional<KafkaPrincipal>>> checksInFlight = new ConcurrentHashMap<>();

    private volatile @Nullable Served served;
    private volatile @Nullable Peers peers;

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

    /** Failures are counted and audited per address. A check does not serve requests that arrive after a credential has changed. */
    private record Check(String headerHash, InetAddress address, long credentialChanges) {}

    public HttpGate(HttpLogin login, Parts parts) {
        this.login = login;
        this.parts = parts;
        this.sessions = new Sessions(IDLE_MS, LONGEST_MS, parts.clock);
        this.headers = new Sessions(HEADER_MS, HEADER_MS, parts.clock);
        this.salt = newSecret();
    }

    /** Starts to serve data, to the users that {@code mechanisms} authenticate. */
    public void serve(HttpMechanisms mechanisms, HttpTokenSettings tokenSettings, Rights rights) {
        boolean worksInConsole = !mechanisms.passwords().isEmpty() || parts.asksForCertificates();
        boolean isAsked = switch (login) {
            case AUTO -> worksInConsole;
            case REQUIRED -> true;
            case ALL -> worksInConsole || !mechanisms.bearers().isEmpty();
            case NONE -> false;
        };
        AccessTokens.Cluster cluster =
                new AccessTokens.Cluster(parts.nodeId, mechanisms.passwords()::credential, this::askBroker);
        AccessTokens tokens = new AccessTokens(tokenSettings, cluster, parts.clock, parts.randomness);
        served = new Served(isAsked ? new Logins(mechanisms, tokens, parts.clock, parts.scheduler) : null, rights);
    }

    /** Lets this broker and the others confirm each other's access tokens. */
    public void connect(Peers brokers, QuestionRouter questions) {
        peers = brokers;
        questions.add(
                AccessTokens.CONFIRM,
                question -> CompletableFuture.completedFuture(
                        logins().filter(logins -> logins.confirm(question)).isPresent()));
    }

    private CompletableFuture<Boolean> askBroker(int brokerId, Question question) {
        Peers brokers = peers;
        return brokers == null
                ? CompletableFuture.failedFuture(stillStarting())
                : brokers.ask(brokerId, question, Boolean.class);
    }

    /**
     * Empty if this listener does not authenticate.
     *
     * @throws FreshetException UNAVAILABLE until the node has loaded its metadata
     */
    Optional<Logins> logins() {
        Served now = served;
        if (now == null) {
            throw stillStarting();
        }
        return Optional.ofNullable(now.logins);
    }

    /** Whether users log in here. */
    public boolean asksForLogin() {
        Served now = served;
        return now != null && now.logins != null;
    }

    /** Whether data is served without authentication. False until the node serves data at all. */
    public boolean isAnonymous() {
        Served now = served;
        return now != null && now.logins == null;
    }

    /** The gate of a route. Denied requests get a response in the route's error format. */
    WebGate requiring(Permission permission, ErrorFormat errors) {
        if (permission.authentication() == Authentication.NONE
                || (permission.authentication() == Authentication.METRICS && login != HttpLogin.ALL)) {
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
        boolean isOptional = permission.authentication() == Authentication.OPTIONAL;
        return user(logins, request).handle((user, error) -> {
            if (error != null) {
                // A proxy may add its own token to every request, which must not hide the console's login page.
                return isOptional && bearerToken(request).isPresent()
                        ? authorize(request, permission, errors)
                        : new Passage(request, GateReplies.loginFailure(request, errors, error));
            }
            if (user.isEmpty() && !isOptional) {
                return new Passage(request, GateReplies.login(request, errors, ADVICE));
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

    /** In order of precedence: HTTP Basic, a console session, a bearer token, a client certificate. */
    private CompletableFuture<Optional<KafkaPrincipal>> user(Logins logins, WebRequest request) {
        String header = request.header("Authorization").orElse("");
        InetAddress address = request.visitor().address();
        if (Credentials.isBasic(header)) {
            return cached(
                    header,
                    address,
                    () -> logins.withPassword(Credentials.ofBasic(header).readings(), address));
        }
        Optional<KafkaPrincipal> session =
                SessionCookie.of(request, parts.nodeId).flatMap(sessions::find);
        if (session.isPresent()) {
            return CompletableFuture.completedFuture(session);
        }
        Optional<KafkaPrincipal> certificate = userOfCertificate(request.visitor());
        return bearerToken(request)
                .filter(token -> certificate.isEmpty() || logins.validates(token))
                .map(token -> cached(header, address, () -> logins.withToken(token, address)))
                .orElseGet(() -> CompletableFuture.completedFuture(certificate));
    }

    /** PyIceberg sends the token {@code None} if it has no credentials. */
    static Optional<String> bearerToken(WebRequest request) {
        return request.header("Authorization")
                .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                .map(header -> header.substring(BEARER.length()).strip())
                .filter(token -> !token.equals("None"));
    }

    private CompletableFuture<Optional<KafkaPrincipal>> cached(
            String header, InetAddress address, Supplier<CompletableFuture<Authenticated>> check) {
        String key = salt + header;
        Optional<KafkaPrincipal> known = headers.find(key);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known);
        }
        Check id = new Check(Sessions.hash(key), address, credentialChanges.get());
        CompletableFuture<Optional<KafkaPrincipal>> shared = new CompletableFuture<>();
        CompletableFuture<Optional<KafkaPrincipal>> earlier = checksInFlight.putIfAbsent(id, shared);
        if (earlier != null) {
            return earlier;
        }
        var unused = checkAndCache(key, id.credentialChanges, check).whenComplete((user, error) -> {
            checksInFlight.remove(id);
            if (error == null) {
                shared.complete(user);
            } else {
                shared.completeExceptionally(error);
            }
        });
        return shared;
    }

    private CompletableFuture<Optional<KafkaPrincipal>> checkAndCache(
            String key, long changesBefore, Supplier<CompletableFuture<Authenticated>> check) {
        try {
            return check.get().thenApply(caller -> {
                headers.begin(key, caller.user(), caller.identity());
                if (credentialChanges.get() != changesBefore) {
                    headers.end(key); // it may have been checked against the old credential
                }
                return Optional.of(caller.identity().principal());
            });
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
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
        return now.logins
                .withPassword(List.of(new Credentials(user, password)), visitor.address())
                .thenApply(caller -> begin(user, caller.identity()));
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
            credentialChanges.incrementAndGet();
            delta.scramDelta()
                    .changes()
                    .values()
                    .forEach(users -> users.keySet().forEach(user -> {
                        sessions.endOf(user);
                        headers.endOf(user);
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
