// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One parsed HTTP request with its complete body.
 *
 * @param method in upper case
 * @param path decoded, for messages and logs; decisions use the route and its variables
 * @param rawPath as the client sent it, for protocols with their own encoding of variables
 * @param rawQuery as the client sent it; empty if there is none
 * @param variables of the route's path template, decoded
 * @param parameters of the query, decoded; the first value of a repeated parameter
 * @param headers by lower-case name; the first value of a repeated header
 * @param body empty if there is none, and in a {@link WebGate}; the handler may keep it
 * @param client the sender
 */
public record WebRequest(
        String method,
        String path,
        String rawPath,
        String rawQuery,
        Map<String, String> variables,
        Map<String, String> parameters,
        Map<String, String> headers,
        byte[] body,
        RemoteClient client) {

    /** A request whose path needs no encoding. */
    public WebRequest(
            String method,
            String path,
            Map<String, String> variables,
            Map<String, String> parameters,
            Map<String, String> headers,
            byte[] body,
            RemoteClient client) {
        this(method, path, path, "", variables, parameters, headers, body, client);
    }

    /** The same request, authenticated as {@code user}. */
    public WebRequest from(Principal user) {
        RemoteClient authenticated = new RemoteClient(client.address(), client.tls(), user);
        return new WebRequest(method, path, rawPath, rawQuery, variables, parameters, headers, body, authenticated);
    }

    WebRequest withBody(byte[] bytes) {
        return new WebRequest(method, path, rawPath, rawQuery, variables, parameters, headers, bytes, client);
    }

    /** @throws IllegalArgumentException if the route's template has no such variable */
    public String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalArgumentException("The route of " + path + " has no variable {" + name + "}");
        }
        return value;
    }

    /** The decoded segments of the path. An encoded slash stays inside its segment. */
    public List<String> segments() {
        return RequestPath.parse(rawPath).segments();
    }

    /** A query parameter. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    /** The query parameters with all their values. */
    public Map<String, List<String>> allParameters() {
        return new QueryStringDecoder(rawQuery, false).parameters();
    }

    /** A header; the name is case-insensitive. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The body as UTF-8. */
    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }
}
