// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.config.Secrets;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;
import java.util.Map;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.slf4j.LoggerFactory;

/** The body of error responses. The status for each {@link ErrorKind} is the same on all routes. */
@FunctionalInterface
public interface ErrorFormat {
    /** {@code {"error": message}}. */
    ErrorFormat JSON = (status, message) -> HttpRoutes.json(status, Map.of("error", message));

    WebResponse response(int status, String message);

    /** The response to a request that failed. Errors of the server are logged, and the details of a bug are not returned. */
    default WebResponse replyTo(WebRequest request, Throwable error) {
        if (FreshetException.unwrap(error) instanceof AuthorizerNotReadyException) {
            return response(503, "ACLs are still loading; retry");
        }
        FreshetException failure = FreshetException.of(error);
        int status = status(failure.kind());
        if (status == 500) {
            LoggerFactory.getLogger(ErrorFormat.class)
                    .error("HTTP {} {} failed", request.method(), request.path().replaceAll("\\p{Cntrl}", "?"), error);
        }
        return response(
                status,
                failure.kind() == ErrorKind.INTERNAL
                        ? "Internal error; see the server log"
                        : Secrets.redact(String.valueOf(failure.getMessage())));
    }

    private static int status(ErrorKind kind) {
        return switch (kind) {
            case INVALID -> 400;
            case DENIED -> 403;
            case MISSING -> 404;
            case UNAVAILABLE, THROTTLED, INDETERMINATE -> 503;
            case FENCED, CORRUPT, INTERNAL -> 500;
        };
    }
}
