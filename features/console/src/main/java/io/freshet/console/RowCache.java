// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Caches the rows of a long list for each recent user. The rows are valid while their inputs are unchanged, so that paging and sorting do
 * not rebuild them. Thread-safe.
 */
final class RowCache<R> {
    private static final int VISITORS = 16;

    private final Map<Object, CachedRows<R>> byClient = new LinkedHashMap<>(VISITORS, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, CachedRows<R>> eldest) {
            return size() > VISITORS;
        }
    };

    private record CachedRows<R>(List<?> sources, List<R> rows) {
        @SuppressWarnings("ReferenceEquality")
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
        synchronized (byClient) {
            CachedRows<R> known = byClient.get(visitor);
            if (known != null && known.isOf(sources)) {
                return known.rows;
            }
        }
        CachedRows<R> created = new CachedRows<>(sources, rows.get());
        synchronized (byClient) {
            byClient.put(visitor, created);
        }
        return created.rows;
    }
}
