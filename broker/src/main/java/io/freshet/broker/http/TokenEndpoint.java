// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.http.HttpAuthenticator.Issued;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The OAuth 2.0 token endpoint of Iceberg's REST protocol. A Kafka user's name and password are the client ID and secret. It supports the client
 * credentials grant (RFC 6749), and token exchange (RFC 8693) for the renewal of its own tokens. Scopes are ignored: ACLs decide.
 */
public record TokenEndpoint(HttpGate gate) {
    static final String PATH = "/iceberg/v1/oauth/tokens";

    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String CLIENT_CREDENTIALS = "client_credentials";
    private static final String TOKEN_EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";

    /** Clients send their previous token along, which may have expired, so the gate must not check it. */
    private static final Permission OPEN = new Permission(Permission.Authentication.NONE, call -> {});

    public void addTo(HttpRoutes routes) {
        routes.withBodyLimit(MAX_BODY_BYTES)
                .withErrorFormat(TokenEndpoint::error)
                .post(PATH, OPEN, call -> grant(call.request()));
    }

    private CompletionStage<WebResponse> grant(WebRequest request) {
        Optional<HttpAuthenticator> authenticator = gate.authenticator();
        if (authenticator.isEmpty()) {
            return rejected(
                    400,
                    "unauthorized_client",
                    "This HTTP listener does not authenticate users; remove the credential from the client, or see"
                            + " docs/guides/http-security.md");
        }
        Map<String, String> form = form(request);
        Optional<Credentials> client = client(request, form);
        InetAddress address = request.client().address();
        return switch (required(form, "grant_type")) {
            case CLIENT_CREDENTIALS ->
                client.isPresent()
                        ? respond(authenticator.get().issue(client.get().readings(), address), 401, "invalid_client")
                        : rejected(
                                401,
                                "invalid_client",
                                "Send a Kafka user's name and password as client_id and client_secret; in Iceberg"
                                        + " clients, set credential=USER:PASSWORD");
            case TOKEN_EXCHANGE -> exchange(authenticator.get(), required(form, "subject_token"), client, address);
            default ->
                rejected(
                        400,
                        "unsupported_grant_type",
                        "grant_type must be " + CLIENT_CREDENTIALS + " or " + TOKEN_EXCHANGE);
        };
    }

    /** With the password of the token's user, the exchange starts a new lifetime, even if the token has expired. */
    private static CompletionStage<WebResponse> exchange(
            HttpAuthenticator authenticator, String subject, Optional<Credentials> client, InetAddress address) {
        if (!AccessToken.isOwn(subject)) {
            return rejected(
                    400,
                    "invalid_grant",
                    "Only tokens from this endpoint can be exchanged. Renew an identity provider's token there, and"
                            + " disable per-user sessions in the client");
        }
        if (client.isEmpty()) {
            return respond(authenticator.renew(subject, address), 400, "invalid_grant");
        }
        Optional<String> user = AccessToken.parse(subject).map(AccessToken::user);
        List<Credentials> readings = client.get().readings().stream()
                .filter(reading -> user.equals(Optional.of(reading.user())))
                .toList();
        return readings.isEmpty()
                ? rejected(400, "invalid_grant", "The subject_token was not issued to this client")
                : respond(authenticator.issue(readings, address), 401, "invalid_client");
    }

    private static Optional<Credentials> client(WebRequest request, Map<String, String> form) {
        String id = form.get("client_id");
        String secret = form.get("client_secret");
        return id != null && secret != null
                ? Optional.of(new Credentials(id, secret))
                : request.header("Authorization").filter(Credentials::isBasic).map(Credentials::ofBasic);
    }

    /** The parameters that have a value. Messages contain no part of the body. */
    private static Map<String, String> form(WebRequest request) {
        if (!request.header("Content-Type").orElse("").toLowerCase(Locale.ROOT).startsWith(FORM)) {
            throw new FreshetException(ErrorKind.INVALID, "Send the parameters in the body, as " + FORM);
        }
        Map<String, String> form = new HashMap<>();
        for (String pair : request.text().split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2 && !parts[1].isEmpty() && form.put(decode(parts[0]), decode(parts[1])) != null) {
                throw new FreshetException(ErrorKind.INVALID, "The body contains a parameter more than once");
            }
        }
        return form;
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new FreshetException(ErrorKind.INVALID, "The body is not valid " + FORM + "; write % as %25");
        }
    }

    private static String required(Map<String, String> form, String name) {
        String value = form.get(name);
        if (value == null) {
            throw new FreshetException(ErrorKind.INVALID, "The parameter " + name + " is missing");
        }
        return value;
    }

    private static CompletionStage<WebResponse> respond(
            CompletableFuture<Issued> token, int deniedStatus, String code) {
        return token.thenApply(TokenEndpoint::issued).exceptionally(error -> {
            FreshetException failure = FreshetException.of(error);
            String message = String.valueOf(failure.getMessage());
            return switch (failure.kind()) {
                case DENIED -> error(deniedStatus, code, message);
                case THROTTLED -> error(429, code, message);
                default -> throw failure;
            };
        });
    }

    private static WebResponse issued(Issued token) {
        Map<String, Object> body = new HashMap<>();
        body.put("access_token", token.text());
        body.put("token_type", "bearer");
        body.put("expires_in", token.expirySeconds());
        body.put("issued_token_type", "urn:ietf:params:oauth:token-type:access_token");
        return HttpRoutes.json(200, body).with("Pragma", "no-cache");
    }

    private static CompletionStage<WebResponse> rejected(int status, String code, String description) {
        return CompletableFuture.completedFuture(error(status, code, description));
    }

    static WebResponse error(int status, String description) {
        String code = status < 500 ? "invalid_request" : status == 503 ? "temporarily_unavailable" : "server_error";
        return error(status, code, description);
    }

    private static WebResponse error(int status, String code, String description) {
        WebResponse response = HttpRoutes.json(status, Map.of("error", code, "error_description", description));
        return status == 401 ? response.with("WWW-Authenticate", GateResponses.BASIC_CHALLENGE) : response;
    }
}
