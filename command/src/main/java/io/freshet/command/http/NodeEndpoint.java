// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The response of a JSON endpoint that every broker serves. */
public record NodeEndpoint(String path, String json) {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns the first successful response, or fails with the error of the last address. */
    public static NodeEndpoint get(String path, List<String> addresses, HttpAuthenticationOptions authentication) {
        FreshetException failure = new FreshetException(ErrorKind.INVALID, "No broker address is available");
        for (String address : addresses) {
            NodeHttp http = new NodeHttp(address, authentication, Duration.ofSeconds(5));
            try {
                NodeHttp.Response response = http.get(path, TIMEOUT);
                if (response.status() == 200) {
                    return new NodeEndpoint(path, response.body());
                }
                failure = http.unexpectedStatus(
                        response.status() < 500 ? ErrorKind.DENIED : ErrorKind.UNAVAILABLE, path, response);
            } catch (IOException | IllegalArgumentException e) {
                failure = http.noResponse("broker", e);
            }
        }
        throw failure;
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
