// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The answer to a {@link WebRequest}. The console adds the length, compresses what is worth it, and sends no body for HEAD.
 *
 * @param headers besides Content-Type; {@code Cache-Control: no-store} holds unless they say otherwise
 * @param body must not be changed any more
 */
public record WebReply(int status, String type, Map<String, String> headers, byte[] body) {
    public static final String JSON = "application/json; charset=utf-8";
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    public WebReply {
        headers = Map.copyOf(headers);
    }

    public static WebReply json(int status, String json) {
        return new WebReply(status, JSON, Map.of(), json.getBytes(StandardCharsets.UTF_8));
    }

    /** One or more lines; ends with a line end. */
    public static WebReply text(int status, String text) {
        return new WebReply(status, TEXT, Map.of(), (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** No body, as with 204 and 304. */
    public static WebReply empty(int status) {
        return new WebReply(status, TEXT, Map.of(), new byte[0]);
    }

    /** The same with one more header. */
    public WebReply with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new WebReply(status, type, more, body);
    }
}
