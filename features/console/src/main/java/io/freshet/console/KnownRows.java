// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The rows of a long list as they were made last, for each of the latest visitors. They hold as long as what they were made of is the same, so
 * that turning a page or sorting does not make them anew. Safe for use by many threads.
 */
final class KnownRows<R> {
    private static final int VISITORS = 16;

    private final Map<Object, Made<R>> byVisitor = new LinkedHashMap<>(VISITORS, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, Made<R>> eldest) {
            return size() > VISITORS;
        }
    };

    private record Made<R>(List<?> sources, List<R> rows) {
        boolean isOf(List<?> others) {
            for (int i = 0; i < others.size(); i++) {
                if (sources.get(i) != others.get(i)) {
                    return false;
                }
            }
            return sources.size() == others.size();
        }
    }

    /**
     * @param visitor all that the choice of rows depends on besides {@code sources}
     * @param sources objects that are replaced when they change
     */
    List<R> get(Object visitor, List<?> sources, Supplier<List<R>> rows) {
        synchronized (byVisitor) {
            Made<R> known = byVisitor.get(visitor);
            if (known != null && known.isOf(sources)) {
                return known.rows;
            }
        }
        Made<R> made = new Made<>(sources, rows.get());
        synchronized (byVisitor) {
            byVisitor.put(visitor, made);
        }
        return made.rows;
    }
}
