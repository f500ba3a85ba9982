// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The path of a route, such as {@code /api/topics/{topic}/records}. A segment {@code {name}} matches one non-empty segment, and a last
 * segment {@code *} matches any number of segments.
 */
record PathTemplate(List<String> segments) {
    private static final String ANY = "*";

    /** @throws IllegalArgumentException if {@code text} is not a template */
    static PathTemplate of(String text) {
        if (!text.startsWith("/")) {
            throw new IllegalArgumentException("The path template " + text + " must start with /");
        }
        List<String> segments = RequestPath.split(text);
        if (segments.contains("") || (segments.contains(ANY) && segments.indexOf(ANY) < segments.size() - 1)) {
            throw new IllegalArgumentException(
                    "The path template " + text + " has an empty segment, or * before its last segment");
        }
        return new PathTemplate(segments);
    }

    /** The values of the variables, if the decoded segments of a path match. */
    Optional<Map<String, String>> match(List<String> path) {
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            String segment = segments.get(i);
            if (segment.equals(ANY)) {
                return Optional.of(variables);
            }
            if (i == path.size() || path.get(i).isEmpty()) {
                return Optional.empty();
            }
            if (isVariable(segment)) {
                variables.put(segment.substring(1, segment.length() - 1), path.get(i));
            } else if (!segment.equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return path.size() == segments.size() ? Optional.of(variables) : Optional.empty();
    }

    /** Whether both templates match the same paths. */
    boolean isEquivalentTo(PathTemplate other) {
        return shape().equals(other.shape());
    }

    /** Orders the more specific template first: from left to right, a literal precedes a variable, and a variable precedes {@code *}. */
    static int compareSpecificity(PathTemplate first, PathTemplate second) {
        return Arrays.compare(first.ranks(), second.ranks());
    }

    private int[] ranks() {
        return segments.stream()
                .mapToInt(segment -> segment.equals(ANY) ? 2 : isVariable(segment) ? 1 : 0)
                .toArray();
    }

    private List<String> shape() {
        return segments.stream()
                .map(segment -> isVariable(segment) ? "{}" : segment)
                .toList();
    }

    private static boolean isVariable(String segment) {
        return segment.startsWith("{") && segment.endsWith("}");
    }
}
