// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryReaders;
import io.freshet.schemas.api.RegistryService.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The REST API of one schema registry, with retries and errors for users. Thread-safe if its transport is; it blocks. */
public final class RegistryApi {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int ATTEMPTS = 4;
    private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);

    private final String name;
    private final Transport transport;
    private final boolean isOwn;

    /** Throws UNAVAILABLE if there is no response. */
    public interface Transport {
        Response send(Call call);
    }

    /** @param path decoded segments */
    public record Call(String method, List<String> path, Map<String, String> parameters, String body) {
        public static Call get(Map<String, String> parameters, String... path) {
            return new Call("GET", List.of(path), parameters, "");
        }

        /** The encoded path and query. */
        public String target() {
            String query = new TreeMap<>(parameters)
                    .entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + encode(entry.getValue()))
                            .collect(Collectors.joining("&"));
            return path.stream().map(segment -> "/" + segment(segment)).collect(Collectors.joining())
                    + (query.isEmpty() ? "" : "?" + query);
        }

        private static String segment(String text) {
            return text.equals(".") || text.equals("..") ? text.replace(".", "%2E") : encode(text);
        }

        private static String encode(String text) {
            return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
        }
    }

    /** @param json a missing node if the body is not JSON */
    public record Reply(int status, JsonNode json) {
        public boolean isSuccess() {
            return status / 100 == 2;
        }

        public String message() {
            return json.path("message").asText("HTTP status " + status);
        }
    }

    private RegistryApi(String name, Transport transport, boolean isOwn) {
        this.name = name;
        this.transport = transport;
        this.isOwn = isOwn;
    }

    /** Freshet's registry, whose error messages are shown. */
    public static RegistryApi own(Transport transport) {
        return new RegistryApi("Freshet's schema registry", transport, true);
    }

    /** A server that a user has chosen. It is only read, and its error messages are not shown. */
    public static RegistryApi source(RegistryAddress address, Clock clock) {
        RegistryReaders.Reader reader = RegistryReaders.load().open(address, clock);
        return source(address.toString(), call -> reader.get(call.target()));
    }

    static RegistryApi source(String url, Transport transport) {
        return new RegistryApi("The schema registry at " + url, transport, false);
    }

    /** Retries transient statuses, which is safe because all calls are idempotent. */
    public Reply send(Call call) {
        for (int attempt = 1; ; attempt++) {
            if (Thread.currentThread().isInterrupted()) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while using a schema registry");
            }
            Response response = transport.send(call);
            if (!TRANSIENT.contains(response.status()) || attempt == ATTEMPTS) {
                return new Reply(response.status(), parse(response.body()));
            }
            Threads.pause(FIRST_DELAY.multipliedBy((long) attempt * attempt));
        }
    }

    /** The body of a successful response. */
    public JsonNode require(Call call) {
        return body(call, send(call));
    }

    /** Empty after a 404. */
    public Optional<JsonNode> find(Call call) {
        Reply reply = send(call);
        return reply.status == 404 ? Optional.empty() : Optional.of(body(call, reply));
    }

    JsonNode body(Call call, Reply reply) {
        if (!reply.isSuccess()) {
            throw failure(call, reply);
        }
        if (reply.json.isMissingNode()) {
            throw malformed(call);
        }
        return reply.json;
    }

    FreshetException malformed(Call call) {
        return new FreshetException(
                ErrorKind.INVALID,
                name + " sent an invalid or oversized response to " + call.method + " " + call.target()
                        + "; check that the URL is the root of a Confluent-compatible API");
    }

    /** The error for an unsuccessful reply. */
    public FreshetException failure(Call call, Reply reply) {
        ErrorKind kind = switch (reply.status) {
            case 401, 403 -> ErrorKind.DENIED;
            case 404 -> ErrorKind.MISSING;
            default -> TRANSIENT.contains(reply.status) ? ErrorKind.UNAVAILABLE : ErrorKind.INVALID;
        };
        if (isOwn && reply.json.has("message")) {
            return new FreshetException(kind, reply.message());
        }
        String advice = switch (kind) {
            case DENIED -> "check the credentials and their permissions";
            case UNAVAILABLE -> "retry later";
            default ->
                isOwn
                        ? "check the address and the version of the broker"
                        : "check that the URL is the root of a Confluent-compatible API, such as"
                                + " /registry of Freshet or /apis/ccompat/v7 of Apicurio";
        };
        return new FreshetException(
                kind,
                name + " returned HTTP status " + reply.status + " for " + call.method + " " + call.target() + "; "
                        + advice);
    }

    private static JsonNode parse(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
