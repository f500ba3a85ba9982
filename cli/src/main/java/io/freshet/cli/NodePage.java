// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.fleet.Fleet;
import io.freshet.cli.http.HttpLogin;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page of JSON that any broker serves to commands. */
record NodePage(String path, String json) {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The page of the first broker that answers.
     *
     * @param http host:port of a broker's HTTP listener
     * @param data else the folder of {@code freshet up --brokers}; without both localhost:8080 is asked
     * @param login who asks
     */
    static NodePage get(String path, @Nullable String http, @Nullable Path data, HttpLogin login) {
        HttpClient client = login.client(Duration.ofSeconds(5));
        FreshetException failure = new FreshetException(ErrorKind.INVALID, "No broker address is available");
        for (String address : addresses(http, data)) {
            try {
                HttpResponse<String> response = client.send(
                        login.request(address, path).timeout(TIMEOUT).build(),
                        HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
                if (response.statusCode() == 200) {
                    return new NodePage(path, response.body());
                }
                failure = new FreshetException(
                        response.statusCode() < 500 ? ErrorKind.DENIED : ErrorKind.UNAVAILABLE,
                        "The node at " + HttpLogin.url(address) + " returned HTTP " + response.statusCode() + " for "
                                + path + ": " + response.body());
            } catch (IOException | IllegalArgumentException e) {
                failure = new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "No response from a broker at " + HttpLogin.url(address) + " (" + e
                                + "); specify the host:port of its http.listener with --http",
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "Interrupted while waiting for a response from " + address, e);
            }
        }
        throw failure;
    }

    private static List<String> addresses(@Nullable String http, @Nullable Path data) {
        if (http != null) {
            return List.of(http);
        }
        return data == null
                ? List.of("localhost:8080")
                : Fleet.read(data).nodes().stream()
                        .map(node -> "localhost:" + node.httpPort())
                        .toList();
    }

    <T> T as(Class<T> type) {
        try {
            return new ObjectMapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(json, type);
        } catch (JsonProcessingException e) {
            throw unreadable(e);
        }
    }

    private FreshetException unreadable(JsonProcessingException e) {
        return new FreshetException(
                ErrorKind.INTERNAL, "Cannot parse the response to " + path + ": " + e.getMessage(), e);
    }
}
