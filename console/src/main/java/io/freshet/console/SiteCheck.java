// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;

/**
 * Keeps other web sites, which a browser on this machine may have open, from reading or changing anything: by a name of their own that they
 * point to this machine (DNS rebinding), or by a form that they send here.
 *
 * @param isLoopback whether the listener is for this machine only; else its names cannot be known
 */
record SiteCheck(boolean isLoopback) {
    /** The answer, if the request must not be served. */
    Optional<WebReply> refusal(WebRequest request) {
        String host = request.header("Host").orElse("");
        if (isLoopback && !isOfThisMachine(host)) {
            return Optional.of(WebReply.text(
                    403,
                    "This server listens on the loopback interface only and rejects the host name " + host
                            + "; open it as localhost, or configure the proxy to send Host: localhost"));
        }
        boolean isReading = Route.READ_METHODS.contains(request.method());
        if (!isReading && !isOwnPage(request, host)) {
            return Optional.of(WebReply.text(403, "Cross-origin requests cannot modify data"));
        }
        return Optional.empty();
    }

    /**
     * Whether no page of another site has sent the request. A proxy may call this server by another name than browsers do: then they, or
     * the proxy, tell. Pages cannot set these headers for other sites.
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

    private static boolean isOfThisMachine(String host) {
        int port = host.lastIndexOf(':');
        String name = (port > host.lastIndexOf(']') ? host.substring(0, port) : host).toLowerCase(Locale.ROOT);
        return name.isEmpty()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || (name.startsWith("[") && NetUtil.isValidIpV6Address(name));
    }
}
