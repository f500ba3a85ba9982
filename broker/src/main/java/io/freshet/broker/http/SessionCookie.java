// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.http.WebRequest;
import java.util.Optional;

/**
 * The cookie that a browser shows a session by. It has no path, so that it goes to {@code api/…} only, wherever a proxy puts that; its name
 * has the node's id, since browsers do not tell ports of one host apart.
 */
final class SessionCookie {
    private static final String NAME = "freshet-session-";

    private SessionCookie() {}

    /** The secret that {@code request} shows. */
    static Optional<String> of(WebRequest request, int nodeId) {
        String wanted = NAME + nodeId + "=";
        for (String cookie : request.header("Cookie").orElse("").split(";", -1)) {
            if (cookie.strip().startsWith(wanted)) {
                return Optional.of(cookie.strip().substring(wanted.length()));
            }
        }
        return Optional.empty();
    }

    /** The header that gives it; an empty secret takes it away. Browsers that came by TLS send it by TLS only. */
    static String header(WebRequest request, int nodeId, String secret) {
        boolean isSecure = request.client().tls() != null
                || request.header("X-Forwarded-Proto")
                        .filter("https"::equalsIgnoreCase)
                        .isPresent()
                || request.header("Origin")
                        .filter(origin -> origin.startsWith("https://"))
                        .isPresent();
        return NAME + nodeId + "=" + secret + "; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "")
                + (secret.isEmpty() ? "; Max-Age=0" : "");
    }
}
