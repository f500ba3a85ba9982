// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.FreshetException;
import io.freshet.console.WebReply;
import io.freshet.console.WebRequest;

/** Responses to requests that fail authentication. */
final class GateReplies {
    private GateReplies() {}

    /** Asks for a login. Browsers would open a window of their own for Basic, which the console's scripts do not want. */
    static WebReply login(WebRequest request, String message) {
        boolean isOfConsole = request.header("X-Requested-With").isPresent();
        return ErrorFormat.JSON
                .reply(401, message)
                .with("WWW-Authenticate", isOfConsole ? "Session" : "Basic realm=\"freshet\", charset=\"UTF-8\"");
    }

    /** Of a login that was tried. */
    static WebReply loginFailure(WebRequest request, Throwable error) {
        FreshetException known = FreshetException.of(error);
        String message = String.valueOf(known.getMessage());
        return switch (known.kind()) {
            case DENIED -> login(request, message);
            case THROTTLED -> ErrorFormat.JSON.reply(429, message).with("Retry-After", "1");
            case INVALID -> ErrorFormat.JSON.reply(400, message);
            default -> throw known;
        };
    }
}
