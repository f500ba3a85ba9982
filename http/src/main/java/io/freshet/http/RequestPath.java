// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The path of a request, split first and then decoded, so that {@code %2F} stays inside its segment. One trailing slash is ignored. */
record RequestPath(List<String> segments) {
    /** @throws IllegalArgumentException if the path does not start with a slash or has an invalid escape sequence */
    static RequestPath parse(String rawPath) {
        if (!rawPath.startsWith("/")) {
            throw new IllegalArgumentException("The path must start with /");
        }
        return new RequestPath(split(rawPath).stream().map(RequestPath::decode).toList());
    }

    static List<String> split(String path) {
        List<String> segments = List.of(path.substring(1).split("/", -1));
        return path.endsWith("/") ? segments.subList(0, segments.size() - 1) : segments;
    }

    /** Unlike in a query, a plus sign in a path is not a space. */
    private static String decode(String segment) {
        return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return "/" + String.join("/", segments);
    }
}
