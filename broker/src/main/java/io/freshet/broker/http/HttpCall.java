// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.console.WebRequest;
import java.util.Map;

/** A parsed HTTP request together with its caller's permissions. */
public record HttpCall(WebRequest request, Viewer viewer) {
    /** A variable of the route's path template. */
    public String variable(String name) {
        return request.variable(name);
    }

    /** The query parameters. */
    public Map<String, String> parameters() {
        return request.parameters();
    }
}
