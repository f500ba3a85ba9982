// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import java.util.List;
import java.util.function.Function;

/**
 * One operation of the API.
 *
 * @param pattern the segments of its path, where {@code *} is any segment
 */
public record Route(String method, List<String> pattern, Kind kind, Function<Call, String> endpoint) {
    /** Decides which threads serve a request, and whether they wait for the latest state. */
    public enum Kind {
        /** Reads a few keys, and what it finds does not change. Only an error needs the latest state. */
        LOOKUP,
        /** Needs the latest state, and may scan. */
        READ,
        /** Parses the schema of the request. Only an error needs the latest state. */
        SEARCH,
        /** Needs the latest state. It may compare schemas, ask the tables, and change the state. */
        DECISION
    }

    boolean matches(List<String> path) {
        if (path.size() != pattern.size()) {
            return false;
        }
        for (int i = 0; i < path.size(); i++) {
            if (!pattern.get(i).equals("*") && !pattern.get(i).equals(path.get(i))) {
                return false;
            }
        }
        return true;
    }
}
