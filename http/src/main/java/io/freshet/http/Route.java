// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.Set;

/**
 * One operation of the HTTP listener: which requests it serves, who may call it, and its handler.
 *
 * @param methods in upper case
 * @param template the path; {@code {name}} matches one segment, and a last segment {@code *} matches any number of segments
 * @param gate decides on each request before its body is read
 */
public record Route(Set<String> methods, String template, WebGate gate, Options options, WebRoute handler) {
    /** The methods of a route that only reads. */
    public static final Set<String> READ_METHODS = Set.of("GET", "HEAD");

    public Route {
        methods = Set.copyOf(methods);
    }

    /**
     * @param maxBodyBytes a larger body is rejected with 413
     * @param isProbe whether the route serves probes, scrapers or static files. It is served during overload, and {@link CrossSiteCheck} is skipped
     */
    public record Options(int maxBodyBytes, boolean isProbe) {
        /** The largest body that any route can accept. */
        public static final int MAX_BODY_BYTES = 4 << 20;

        public static final Options DEFAULT = new Options(1024, false);
        public static final Options PROBE = new Options(DEFAULT.maxBodyBytes, true);

        public Options {
            if (maxBodyBytes > MAX_BODY_BYTES) {
                throw new IllegalArgumentException(
                        "The body limit " + maxBodyBytes + " exceeds the maximum of " + MAX_BODY_BYTES + " bytes");
            }
        }
    }

    /** A read-only route that holds no cluster data and is served to everybody. */
    static Route open(String template, WebRoute handler) {
        return new Route(READ_METHODS, template, WebGate.OPEN, Options.PROBE, handler);
    }
}
