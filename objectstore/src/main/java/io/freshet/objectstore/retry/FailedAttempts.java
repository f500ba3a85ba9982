// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The errors of a request's attempts, one of each type. The last error alone may hide the cause, as with a timeout after refused
 * connections. Attempts are sequential and ordered by each handoff, so there is one writer at a time.
 */
final class FailedAttempts {
    private final Map<Sort, Throwable> roots = new LinkedHashMap<>();
    private int count;

    void add(FreshetException failure) {
        count++;
        Throwable root = root(failure);
        roots.put(new Sort(failure.kind(), root.getClass()), root);
    }

    int count() {
        return count;
    }

    /** Returns {@code last} or, for a retried request, an error that adds the number of attempts and the other failures. */
    @SuppressWarnings("ReferenceEquality")
    FreshetException sum(FreshetException last) {
        if (count <= 1) {
            return last;
        }
        Throwable lastRoot = root(last);
        String others = roots.values().stream()
                .filter(root -> root != lastRoot)
                .map(Throwable::toString)
                .collect(Collectors.joining(", "));
        return new FreshetException(
                last.kind(),
                last.getMessage() + " (failed after " + count + " attempts"
                        + (others.isEmpty() ? "" : "; other attempts failed with " + others) + ")",
                last);
    }

    private static Throwable root(Throwable error) {
        Throwable root = error;
        for (int depth = 0; root.getCause() != null && depth < 20; depth++) {
            root = root.getCause();
        }
        return root;
    }

    private record Sort(ErrorKind kind, Class<?> root) {}
}
