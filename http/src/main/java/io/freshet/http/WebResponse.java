// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link WebRequest}. The console adds the length, compresses the body where worthwhile, and omits it for HEAD.
 *
 * @param headers headers other than Content-Type; {@code Cache-Control: no-store} applies unless they override it
 * @param body must not be modified afterward
 * @param stream replaces {@code body}
 */
public record WebResponse(
        int status,
        String type,
        Map<String, String> headers,
        byte[] body,
        @Nullable StreamedBody stream) {
    public static final String JSON = "application/json; charset=utf-8";
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    public WebResponse {
        headers = Map.copyOf(headers);
    }

    public WebResponse(int status, String type, Map<String, String> headers, byte[] body) {
        this(status, type, headers, body, null);
    }

    /** A successful response whose body may be too large for the heap. */
    public static WebResponse streamed(String type, StreamedBody body) {
        return new WebResponse(200, type, Map.of(), new byte[0], body);
    }

    public static WebResponse json(int status, String json) {
        return new WebResponse(status, JSON, Map.of(), json.getBytes(StandardCharsets.UTF_8));
    }

    /** One or more lines; ends with a line end. */
    public static WebResponse text(int status, String text) {
        return new WebResponse(status, TEXT, Map.of(), (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** No body, as with 204 and 304. */
    public static WebResponse empty(int status) {
        return new WebResponse(status, TEXT, Map.of(), new byte[0]);
    }

    /** The same with one more header. */
    public WebResponse with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new WebResponse(status, type, more, body, stream);
    }
}
