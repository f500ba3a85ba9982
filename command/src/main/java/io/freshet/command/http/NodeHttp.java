// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The client of a node's HTTP listener, for all commands. The caller interprets the status, whose meaning depends on the endpoint. Blocks.
 * Thread-safe.
 */
public final class NodeHttp {
    /** A node of a later release may return more fields. */
    static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final String address;
    private final HttpAuthenticationOptions authentication;
    private final HttpClient client;

    public record Response(int status, String body) {
        public <T> T as(Class<T> type) throws JsonProcessingException {
            return JSON.readValue(body, type);
        }

        public <T> T as(TypeReference<T> type) throws JsonProcessingException {
            return JSON.readValue(body, type);
        }
    }

    /** @param address {@code host:port} or a URL */
    public NodeHttp(String address, HttpAuthenticationOptions authentication, Duration connectTimeout) {
        this.address = address;
        this.authentication = authentication;
        this.client = authentication.client(connectTimeout);
    }

    public Response get(String path, Duration timeout) throws IOException {
        return send(request(path, timeout));
    }

    /** A request with the user's credentials. Throws IllegalArgumentException if the address is malformed. */
    public HttpRequest.Builder request(String path, Duration timeout) {
        return authentication.request(address, path).timeout(timeout);
    }

    /** Fails with UNAVAILABLE if the thread is interrupted. */
    public Response send(HttpRequest.Builder request) throws IOException {
        try {
            HttpResponse<String> response =
                    client.send(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            return new Response(response.statusCode(), response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Interrupted while waiting for a response from " + address, e);
        }
    }

    public FreshetException unexpectedStatus(ErrorKind kind, String path, Response response) {
        return new FreshetException(
                kind,
                "The node at " + HttpAuthenticationOptions.url(address) + " returned HTTP " + response.status + " for "
                        + path + ": " + response.body);
    }

    /** @param role what the command expects at the address: "broker" or "node" */
    public FreshetException noResponse(String role, Exception cause) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "No response from a " + role + " at " + HttpAuthenticationOptions.url(address) + " (" + cause
                        + "); specify the host:port of its http.listener with --http",
                cause);
    }
}
