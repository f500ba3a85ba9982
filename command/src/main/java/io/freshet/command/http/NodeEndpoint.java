// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The response of a JSON endpoint that every broker serves. */
public record NodeEndpoint(String address, String path, String json) {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns the first successful response, or fails with the error of the last address. */
    public static NodeEndpoint get(String path, List<String> addresses, HttpAuthenticationOptions authentication) {
        FreshetException failure = new FreshetException(ErrorKind.INVALID, "No broker address is available");
        for (String address : addresses) {
            NodeHttp http = new NodeHttp(address, authentication, Duration.ofSeconds(5));
            try {
                NodeHttp.Response response = http.get(path, TIMEOUT);
                if (response.status() == 200) {
                    return new NodeEndpoint(address, path, response.body());
                }
                failure = http.unexpectedStatus(
                        response.status() < 500 ? ErrorKind.DENIED : ErrorKind.UNAVAILABLE, path, response);
                if (response.status() == 503) {
                    failure = whyNotReady(http, address).orElse(failure);
                }
            } catch (IOException | IllegalArgumentException e) {
                failure = http.noResponse("broker", e);
            }
        }
        throw failure;
    }

    public static Optional<FreshetException> whyNotReady(NodeHttp http, String address) throws IOException {
        return Optional.of(http.get("/readyz", TIMEOUT))
                .filter(ready -> ready.status() == 503)
                .map(ready -> new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The node at " + HttpAuthenticationOptions.url(address) + " is not ready: "
                                + ready.body().strip()
                                + ". Retry, or see docs/operations/troubleshooting.md#a-node-does-not-start"));
    }

    public <T> T as(Class<T> type) {
        try {
            return NodeHttp.JSON.readValue(json, type);
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.INTERNAL, "Cannot parse the response to " + path + ": " + e.getMessage(), e);
        }
    }
}
