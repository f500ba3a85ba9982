// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryService.Response;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts failures to responses. */
final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    private Errors() {}

    static Response response(Throwable failure) {
        ApiError error = FreshetException.unwrap(failure) instanceof ApiError known
                ? known
                : convert(FreshetException.of(failure));
        return new Response(
                error.code().status(),
                Json.write(
                        Json.object().put("error_code", error.code().number()).put("message", error.getMessage())));
    }

    static ApiError busy() {
        return ErrorCode.BUSY.because("The schema registry has too many pending requests. Retry later");
    }

    static ApiError stopping() {
        return ErrorCode.STORE_FAILED.because(
                "The schema registry of this broker is stopping. Retry on another broker");
    }

    /** A failure of the store or of the tables is never the client's fault, whatever its kind. */
    static ApiError unavailable(String what, Throwable failure) {
        FreshetException cause = FreshetException.of(failure);
        if (cause.kind() == ErrorKind.INTERNAL) {
            LOG.error("{}", what, cause);
        }
        return ErrorCode.STORE_FAILED.because(what + ": " + cause.getMessage());
    }

    private static ApiError convert(FreshetException failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure.kind()) {
            case DENIED -> ErrorCode.DENIED.because(message);
            case THROTTLED -> busy();
            case INTERNAL, CORRUPT -> {
                LOG.error("A request to the schema registry failed", failure);
                yield ErrorCode.INTERNAL.because("The request failed; see the broker's log. " + message);
            }
            default -> ErrorCode.STORE_FAILED.because(message);
        };
    }
}
