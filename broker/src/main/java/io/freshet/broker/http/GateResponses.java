// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.FreshetException;
import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;

/** Responses to requests that fail authentication. */
final class GateResponses {
    static final String BASIC_CHALLENGE = "Basic realm=\"freshet\", charset=\"UTF-8\"";

    private GateResponses() {}

    /** Asks for authentication. */
    static WebResponse authenticationRequired(WebRequest request, ErrorFormat errors, String message) {
        return errors.response(401, message).with("WWW-Authenticate", challenge(request));
    }

    /** Browsers open a dialog for Basic, which the console's scripts do not want. */
    private static String challenge(WebRequest request) {
        if (request.header("X-Requested-With").isPresent()) {
            return "Session";
        }
        return HttpGate.bearerToken(request).isPresent()
                ? "Bearer realm=\"freshet\", error=\"invalid_token\""
                : BASIC_CHALLENGE;
    }

    /** The response to a failed attempt. */
    static WebResponse authenticationFailure(WebRequest request, ErrorFormat errors, Throwable error) {
        FreshetException known = FreshetException.of(error);
        String message = String.valueOf(known.getMessage());
        return switch (known.kind()) {
            case DENIED -> authenticationRequired(request, errors, message);
            case THROTTLED -> errors.response(429, message);
            default -> errors.replyTo(request, known);
        };
    }
}
