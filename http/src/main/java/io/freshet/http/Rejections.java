// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.handler.codec.TooLongFrameException;
import org.jspecify.annotations.Nullable;

/** The responses of the listener itself, for requests that are malformed or exceed a limit. */
final class Rejections {
    static final WebResponse MALFORMED_URL = WebResponse.text(400, "Malformed URL; check its percent-encoding");
    static final WebResponse SLOW_BODY = WebResponse.text(408, "The request body arrived too slowly; retry");
    static final WebResponse SLOW_HEAD = WebResponse.text(408, "The request headers arrived too slowly; retry");
    static final WebResponse BUSY = WebResponse.text(503, "Too many concurrent requests; retry");
    static final WebResponse TOO_MANY_BODIES = WebResponse.text(503, "Too many large requests in flight; retry");
    static final WebResponse TIMED_OUT =
            WebResponse.text(503, "The request timed out; if it modifies data, check whether it took effect");
    static final WebResponse INTERNAL_ERROR = WebResponse.text(500, "Internal error; see the server log");

    private Rejections() {}

    static WebResponse malformed(@Nullable Throwable cause) {
        return WebResponse.text(
                400,
                cause instanceof TooLongFrameException
                        ? "The request exceeds the limit of " + RequestDecoder.MAX_LINE_BYTES
                                + " bytes for its first line, or of " + RequestDecoder.MAX_HEADERS + " headers with "
                                + RequestDecoder.MAX_HEADER_BYTES + " bytes in total"
                        : "Malformed HTTP request");
    }

    static WebResponse bodyTooLarge(IncomingRequest head) {
        return WebResponse.text(413, "The request body exceeds the limit of " + head.maxBodyBytes() + " bytes");
    }

    /**
     * Adds Retry-After if a retry is safe. Iceberg's clients retry even a commit after a 503 with this header, and would take the conflict with
     * their own first attempt for a failure.
     *
     * @param wasHandled whether the request has reached its handler
     */
    static WebResponse withRetryAfter(WebResponse response, IncomingRequest head, boolean wasHandled) {
        boolean hadNoEffect =
                !wasHandled || Route.READ_METHODS.contains(head.request().method());
        boolean isRetriable = response.status() == 429 || (response.status() == 503 && hadNoEffect);
        return isRetriable && !response.headers().containsKey("Retry-After")
                ? response.with("Retry-After", "1")
                : response;
    }

    /** Replaces a response for which there is no memory. */
    static WebResponse tooManyResponses(IncomingRequest head) {
        return Route.READ_METHODS.contains(head.request().method())
                ? WebResponse.text(503, "Too many large responses in flight; retry")
                : WebResponse.text(503, "Too many large responses in flight; check whether the request took effect");
    }
}
