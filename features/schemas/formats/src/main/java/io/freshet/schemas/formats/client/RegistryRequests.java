// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests to one registry, and retries each until the registry returns the resource or reports that it does not exist. Thread-safe. */
final class RegistryRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryRequests.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int ATTEMPTS_PER_WARNING = 60;

    /** The API's error codes for an unknown subject, version and schema. */
    private static final List<Integer> NOT_FOUND = List.of(40401, 40402, 40403);

    /** What a registry returns for an endpoint or a parameter that it does not have, or a subject that the client may not read. */
    private static final List<Integer> UNSUPPORTED = List.of(400, 403, 404, 405, 422, 501);

    private final Clock clock = Clock.system();
    private final RegistryConnection connection;
    private final RegistryWaits waits;
    private final Duration timeout;

    /**
     * @param body empty if the resource does not exist
     * @param nanos of the last attempt
     */
    record Result(Optional<JsonNode> body, long heapBytes, long nanos) {}

    RegistryRequests(RegistryConnection connection, RegistryWaits waits, Duration timeout) {
        this.connection = connection;
        this.waits = waits;
        this.timeout = timeout;
    }

    RegistryRequests withoutRetries() {
        return new RegistryRequests(connection, () -> true, timeout);
    }

    RegistryConnection connection() {
        return connection;
    }

    Duration timeout() {
        return timeout;
    }

    Result get(String path, Predicate<JsonNode> isExpected) {
        return get(
                path,
                isExpected,
                response -> response.status() == HttpURLConnection.HTTP_NOT_FOUND
                        && (NOT_FOUND.contains(
                                        response.body().path("error_code").asInt())
                                || isGuidUnsupported(path)));
    }

    /** The same for a request that the caller can do without. */
    Result getIfSupported(String path, Predicate<JsonNode> isExpected) {
        return get(path, isExpected, response -> UNSUPPORTED.contains(response.status()));
    }

    /**
     * Any data that starts with a 1 looks like a GUID, and must not make a table wait for a registry that has no GUIDs. A wrong URL
     * returns 404 as well, but does so for every path.
     */
    private boolean isGuidUnsupported(String path) {
        return path.startsWith("/schemas/guids/")
                && get("/schemas/ids/" + Integer.MAX_VALUE, body -> true).body().isEmpty();
    }

    private Result get(String path, Predicate<JsonNode> isExpected, Predicate<RegistryHttp.Response> isMissing) {
        for (int attempt = 0; ; attempt++) {
            String problem;
            try {
                Result result = getOnce(path, isExpected, isMissing);
                if (attempt > 0) {
                    waits.resumed();
                }
                return result;
            } catch (RegistryHttp.Failure e) {
                problem = String.valueOf(e.getMessage());
            }
            if (waits.isStopped()) {
                throw unavailable(problem);
            }
            waits.waiting(connection.name() + " " + problem);
            if (attempt % ATTEMPTS_PER_WARNING == 0 && !waits.reportsFailures()) {
                LOG.warn("Publishing is waiting. {} {}", connection.name(), problem);
            }
            Threads.pause(PAUSE);
        }
    }

    private Result getOnce(String path, Predicate<JsonNode> isExpected, Predicate<RegistryHttp.Response> isMissing)
            throws RegistryHttp.Failure {
        long startNanos = clock.nanoTime();
        RegistryHttp.Response response = connection.get(path, timeout);
        long nanos = clock.nanoTime() - startNanos;
        if (isMissing.test(response)) {
            return new Result(Optional.empty(), 0, nanos);
        }
        int status = response.status();
        if (status != HttpURLConnection.HTTP_OK) {
            throw new RegistryHttp.Failure("returned HTTP status " + status + advice(status));
        }
        if (!isExpected.test(response.body())) {
            throw new RegistryHttp.Failure("returned a response that does not follow the Schema Registry API");
        }
        return new Result(Optional.of(response.body()), response.heapBytes(), nanos);
    }

    private static String advice(int status) {
        return switch (status) {
            case HttpURLConnection.HTTP_UNAUTHORIZED -> " (add a valid password or token to its URL)";
            case HttpURLConnection.HTTP_FORBIDDEN -> " (allow the user to read the topic's subjects)";
            case HttpURLConnection.HTTP_NOT_FOUND -> " (check the path of its URL)";
            default -> status / 100 == 3 ? " (redirects are not followed; configure the final URL)" : "";
        };
    }

    FreshetException unavailable(String problem) {
        return new FreshetException(ErrorKind.UNAVAILABLE, connection.name() + " " + problem + "; retry later");
    }
}
