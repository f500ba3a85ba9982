// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.handler.codec.TooLongFrameException;
import org.jspecify.annotations.Nullable;

/** The responses of the listener itself, for requests that are malformed or exceed a limit. */
final class Rejections {
    static final WebReply MALFORMED_URL = WebReply.text(400, "Malformed URL; check its percent-encoding");
    static final WebReply SLOW_BODY = WebReply.text(408, "The request body arrived too slowly; retry");
    static final WebReply SLOW_HEAD = WebReply.text(408, "The request headers arrived too slowly; retry");
    static final WebReply BUSY = WebReply.text(503, "Too many concurrent requests; retry");
    static final WebReply TOO_MANY_BODIES = WebReply.text(503, "Too many large requests in flight; retry");
    static final WebReply TIMED_OUT =
            WebReply.text(503, "The request timed out; if it modifies data, check whether it took effect");
    static final WebReply INTERNAL_ERROR = WebReply.text(500, "Internal error; see the server log");

    private Rejections() {}

    static WebReply malformed(@Nullable Throwable cause) {
        return WebReply.text(
                400,
                cause instanceof TooLongFrameException
                        ? "The request exceeds the limit of " + RequestDecoder.MAX_LINE_BYTES
                                + " bytes for its first line, or of " + RequestDecoder.MAX_HEADERS + " headers with "
                                + RequestDecoder.MAX_HEADER_BYTES + " bytes in total"
                        : "Malformed HTTP request");
    }

    static WebReply bodyTooLarge(Incoming head) {
        return WebReply.text(413, "The request body exceeds the limit of " + head.maxBodyBytes() + " bytes");
    }

    /**
     * Adds Retry-After if a retry is safe. Iceberg's clients retry even a commit after a 503 with this header, and would take the conflict with
     * their own first attempt for a failure.
     *
     * @param wasHandled whether the request has reached its handler
     */
    static WebReply withRetryAfter(WebReply reply, Incoming head, boolean wasHandled) {
        boolean hadNoEffect =
                !wasHandled || Route.READ_METHODS.contains(head.request().method());
        boolean isRetriable = reply.status() == 429 || (reply.status() == 503 && hadNoEffect);
        return isRetriable && !reply.headers().containsKey("Retry-After") ? reply.with("Retry-After", "1") : reply;
    }

    /** Replaces a response for which there is no memory. */
    static WebReply tooManyResponses(Incoming head) {
        return Route.READ_METHODS.contains(head.request().method())
                ? WebReply.text(503, "Too many large responses in flight; retry")
                : WebReply.text(503, "Too many large responses in flight; check whether the request took effect");
    }
}
