// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.RouteChoice;
import io.freshet.common.runtime.Waiting;
import io.freshet.objectstore.http.ConnectionErrors;
import io.freshet.objectstore.http.HttpEndpoint;
import io.freshet.objectstore.http.HttpReply;
import io.freshet.objectstore.http.RestRequest;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the requests of the vendors' authentication libraries, with the stores' rules for proxies, name resolution and TLS. Failures are
 * thrown instead of returned, so that the libraries do not add their own retries. Thread-safe.
 */
public final class TokenTransport implements AutoCloseable {
    public static final String CHALLENGE = "WWW-Authenticate";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, String> environment;
    private final Map<URI, HttpEndpoint> endpoints = new HashMap<>();
    private final AtomicLong responses = new AtomicLong();
    private boolean isClosed;

    public TokenTransport(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Blocks until there is a successful response, or the challenge with which Azure Arc responds to a first request. */
    public HttpReply send(String method, String url, Map<String, String> headers, String body) {
        URI target = URI.create(url);
        URI origin = target.resolve("/");
        RestRequest request = new RestRequest(
                method, target.getRawPath() + (target.getRawQuery() == null ? "" : "?" + target.getRawQuery()));
        if (!body.isEmpty()) {
            request.body("application/x-www-form-urlencoded", body);
        }
        headers.forEach((name, value) -> request.header(name.toLowerCase(Locale.ROOT), value));
        request.headers().remove("accept-encoding");
        String silent = "no response from " + origin;
        HttpReply reply = Waiting.get(
                endpoint(origin).send(request),
                TIMEOUT.multipliedBy(3),
                new Waiting.Errors(
                        ErrorKind.UNAVAILABLE,
                        silent,
                        silent,
                        error -> new FreshetException(
                                ErrorKind.UNAVAILABLE, silent + ": " + ConnectionErrors.describe(error))));
        responses.incrementAndGet();
        if (reply.isSuccess()
                || (method.equals("GET") && reply.header(CHALLENGE).startsWith("Basic realm="))) {
            return reply;
        }
        // A metadata service responds with 404 or 410 while it starts or is updated.
        boolean isRejected = reply.status() == 400 || reply.status() == 401 || reply.status() == 403;
        throw new FreshetException(
                isRejected ? ErrorKind.DENIED : ErrorKind.UNAVAILABLE,
                (origin + " responded with status " + reply.status() + " " + RestClient.firstLine(reason(reply)))
                        .strip());
    }

    private static String reason(HttpReply reply) {
        JsonNode json = Json.orMissing(reply.text());
        JsonNode error = json.path("error");
        return error.isTextual()
                ? error.asText() + " " + json.path("error_description").asText()
                : error.path("message").asText(reply.text());
    }

    /** The number of responses so far, of any status. */
    public long responses() {
        return responses.get();
    }

    private synchronized HttpEndpoint endpoint(URI origin) {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "the store is closed");
        }
        // Plain HTTP leads to the metadata service of this machine, which a proxy cannot reach.
        return endpoints.computeIfAbsent(
                origin,
                url -> new HttpEndpoint(
                        url,
                        url.getScheme().equals("https")
                                ? RouteChoice.of(
                                                RouteChoice.Client.GOOGLE_OR_AZURE,
                                                url,
                                                environment,
                                                System.getProperties())
                                        .select()
                                : null,
                        "freshet-store-tokens",
                        1,
                        TIMEOUT));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        endpoints.values().forEach(HttpEndpoint::close);
    }
}
