// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ListenerSecurity.Peer;
import io.freshet.protocol.SaslMechanisms;
import io.freshet.protocol.SaslMechanisms.Exchange;
import io.freshet.protocol.SaslMechanisms.Identity;
import io.freshet.protocol.SaslMechanisms.Step;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles SASL authentication for one connection, and re-authentication before the session expires. State is confined to the connection's
 * event loop. Tokens are evaluated one at a time on the handshake threads, and reading pauses meanwhile.
 */
final class SaslAuthenticator {
    private final ServerParts parts;
    private final SaslMechanisms mechanisms;
    private final Supplier<Peer> peer;
    private final RequestParser parser;
    private final FrameReader reader;

    private @Nullable Exchange exchange;
    private String mechanism = "";
    private @Nullable Identity identity;
    private String rejection = "";
    private long endNanos;
    private boolean isBusy;

    SaslAuthenticator(
            ServerParts parts,
            SaslMechanisms mechanisms,
            Supplier<Peer> peer,
            RequestParser parser,
            FrameReader reader) {
        this.parts = parts;
        this.mechanisms = mechanisms;
        this.peer = peer;
        this.parser = parser;
        this.reader = reader;
        reader.limit(mechanisms.maxRequestBytes());
    }

    /** Whether a response is being prepared, during which nothing more may be read. */
    boolean isBusy() {
        return isBusy;
    }

    boolean isDone() {
        return identity != null;
    }

    /** Why a request may not be served now; null if it may. */
    private @Nullable String objection(ApiKeys api) {
        if (api == ApiKeys.SASL_HANDSHAKE || (api == ApiKeys.SASL_AUTHENTICATE && exchange != null)) {
            return null;
        }
        Identity known = identity;
        if (known == null) {
            return api == ApiKeys.API_VERSIONS ? null : "the client sent " + api + " before authenticating";
        }
        boolean isOver = known.lifetimeMs() > 0 && parts.clock().nanoTime() - endNanos > 0;
        return isOver
                ? "the client's session expired (connections.max.reauth.ms or token expiry) without"
                        + " re-authentication"
                : null;
    }

    /** Handles a request that is part of authentication or may not be served now. Returns false if it is for another handler. */
    boolean takes(PendingRequest request, KafkaConnection connection) {
        String objection = objection(request.header().apiKey());
        if (objection != null) {
            if (identity != null) {
                parts.metrics().recordAuthentication(AuthenticationOutcome.EXPIRED);
            }
            request.disconnect(objection);
            return true;
        }
        if (request.body() instanceof SaslHandshakeRequest handshake) {
            begin(request, handshake, connection);
            return true;
        }
        if (identity == null && exchange != null && request.body() instanceof ApiVersionsRequest requested) {
            String why = "ApiVersions must be sent before SaslHandshake, not during authentication";
            fail(request, connection, requested.getErrorResponse(0, new IllegalSaslStateException(why)), why);
            return true;
        }
        Exchange present = exchange;
        if (present != null && request.body() instanceof SaslAuthenticateRequest token) {
            run(
                    request,
                    connection,
                    () -> step(request, connection, present, token.data().authBytes()));
            return true;
        }
        return false;
    }

    private void begin(PendingRequest request, SaslHandshakeRequest handshake, KafkaConnection connection) {
        String wanted = handshake.data().mechanism();
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(mechanisms.names());
        if (!mechanisms.names().contains(wanted)) {
            fail(
                    request,
                    connection,
                    new SaslHandshakeResponse(response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code())),
                    "the client requested a SASL mechanism that is not one of the enabled mechanisms "
                            + mechanisms.names());
            return;
        }
        boolean mayRenew = identity == null || wanted.equals(mechanism);
        run(request, connection, () -> {
            Exchange begun = mechanisms.begin(wanted, peer.get());
            return () -> {
                close();
                exchange = begun;
                rejection = mayRenew
                        ? ""
                        : "SASL mechanism '" + wanted
                                + "' cannot re-authenticate a session that was authenticated with '" + mechanism + "'";
                mechanism = mayRenew ? wanted : mechanism;
                parser.expectTokens(request.header().apiVersion() == 0);
                request.respond(new SaslHandshakeResponse(response));
            };
        });
    }

    private Runnable step(PendingRequest request, KafkaConnection connection, Exchange present, byte[] token) {
        Step step = present.evaluate(token);
        return () -> {
            Identity known = step.identity();
            String objection = known == null ? "" : objectionTo(known);
            if (!objection.isEmpty()) {
                fail(request, connection, rejected(objection), objection);
                return;
            }
            if (known != null) {
                accept(known);
            }
            request.respond(new SaslAuthenticateResponse(new SaslAuthenticateResponseData()
                    .setAuthBytes(step.token())
                    .setSessionLifetimeMs(known == null ? 0 : known.lifetimeMs())));
        };
    }

    private String objectionTo(Identity renewed) {
        Identity before = identity;
        if (before == null || before.principal().equals(renewed.principal())) {
            return rejection;
        }
        return "Cannot change principals during re-authentication from " + before.principal() + " to "
                + renewed.principal();
    }

    private void accept(Identity known) {
        parts.metrics()
                .recordAuthentication(
                        identity == null ? AuthenticationOutcome.ACCEPTED : AuthenticationOutcome.RENEWED);
        identity = known;
        endNanos = parts.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(known.lifetimeMs());
        parser.expectTokens(false);
        parser.identified(known.principal());
        reader.limit(parts.config().limits().maxFrameBytes());
        close();
    }

    /** Has {@code work} done by another thread, and what it returns by the event loop. */
    private void run(PendingRequest request, KafkaConnection connection, Supplier<Runnable> work) {
        isBusy = true;
        Runnable task = () -> {
            Runnable effect;
            try {
                effect = work.get();
            } catch (SaslAuthenticationException e) {
                String why = String.valueOf(e.getMessage());
                String cause = e.getCause() == null ? "" : ": " + e.getCause().getMessage();
                effect = () -> fail(request, connection, rejected(why), why + cause);
            } catch (RuntimeException | Error e) {
                effect = () -> request.disconnect("authentication failed due to an internal server error: " + e);
            }
            Runnable known = effect;
            connection.execute(() -> {
                isBusy = false;
                known.run();
            });
        };
        try {
            parts.handshakes().execute(task);
        } catch (RejectedExecutionException e) {
            request.disconnect("too many clients are authenticating concurrently");
        }
    }

    private static SaslAuthenticateResponse rejected(String why) {
        return new SaslAuthenticateResponse(new SaslAuthenticateResponseData()
                .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                .setErrorMessage(why));
    }

    /** Responds after a delay, to slow down guessing, and then closes the connection. */
    private void fail(PendingRequest request, KafkaConnection connection, AbstractResponse response, String why) {
        isBusy = true;
        parts.metrics().error("login");
        parts.metrics()
                .recordAuthentication(
                        identity == null ? AuthenticationOutcome.REFUSED : AuthenticationOutcome.RENEWAL_REFUSED);
        parts.warn("Failed authentication with " + request.clientAddress() + " on listener " + request.listenerName()
                + ": " + why);
        long delayMs = parts.failedAuthentications()
                .delayMs(
                        request.clientAddress(),
                        mechanisms.failureDelayMs(),
                        parts.clock().nanoTime());
        connection.executeLater(delayMs, () -> {
            if (request.context() instanceof TokenContext) {
                request.disconnect(
                        "authentication failed, and the client's SASL handshake version does not support error responses");
            } else {
                connection.drain();
                request.respond(response);
            }
        });
    }

    /** Aborts any authentication in progress. */
    void close() {
        if (exchange != null) {
            exchange.close();
            exchange = null;
        }
    }
}
