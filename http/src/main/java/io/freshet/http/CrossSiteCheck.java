// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.Optional;

/**
 * Prevents web sites that a browser has open from reading or changing data: through a host name of their own that they point to this server
 * (DNS rebinding), or through a form that they send here.
 *
 * @param isLoopback whether the listener is bound to a loopback address
 */
record CrossSiteCheck(boolean isLoopback, AllowedHosts hosts) {
    /** The response, if the request must not be served. */
    Optional<WebResponse> rejection(WebRequest request) {
        String host = request.header("Host").orElse("");
        if (!hosts.contains(host) && (isLoopback || mayBeRebound(request))) {
            return Optional.of(WebResponse.text(
                    403,
                    "The host name " + host + " is rejected to prevent DNS rebinding; add it to http.allowed.hosts,"
                            + " or use localhost or an IP address"));
        }
        boolean isReading = Route.READ_METHODS.contains(request.method());
        if (!isReading && !isOwnPage(request, host)) {
            return Optional.of(WebResponse.text(403, "Cross-origin requests cannot modify data"));
        }
        return Optional.empty();
    }

    /**
     * A page under a foreign name has no credentials for this server, and fails the certificate check of TLS. Clients other than browsers reach
     * a listener on a network under names that it cannot know, and run no foreign code.
     */
    private boolean mayBeRebound(WebRequest request) {
        return request.client().tls() == null && hosts.isAnonymous().getAsBoolean() && isFromBrowser(request);
    }

    /**
     * Browsers add Origin to every write, but over plain HTTP they add neither it nor Sec-Fetch-Site to a read from the same origin. Some let a
     * page replace User-Agent. A page can also replace Accept-Language, but cannot remove it. The fetch function of Node.js sends that header
     * too, together with Sec-Fetch-Mode, which a page cannot set and a browser sends only with Sec-Fetch-Site.
     */
    private static boolean isFromBrowser(WebRequest request) {
        return request.header("Origin").isPresent()
                || request.header("Sec-Fetch-Site").isPresent()
                || request.header("User-Agent").orElse("").contains("Gecko")
                || (request.header("Accept-Language").isPresent()
                        && request.header("Sec-Fetch-Mode").isEmpty());
    }

    /**
     * Whether the request did not come from a page of another site. A proxy may use a different host name for this server than browsers do;
     * headers from the browser or the proxy then decide. Pages cannot set these headers on cross-site requests.
     */
    private static boolean isOwnPage(WebRequest request, String host) {
        Optional<String> origin = request.header("Origin");
        return origin.isEmpty()
                || origin.get().endsWith("://" + host)
                || request.header("Sec-Fetch-Site")
                        .filter("same-origin"::equals)
                        .isPresent()
                || request.header("X-Forwarded-Host")
                        .filter(name -> origin.get().endsWith("://" + name))
                        .isPresent();
    }
}
