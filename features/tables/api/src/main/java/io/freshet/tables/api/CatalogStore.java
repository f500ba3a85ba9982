// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Short texts by name that a whole cluster agrees on. Calls block, and fail with a {@link io.freshet.common.FreshetException}:
 * UNAVAILABLE, THROTTLED, INVALID, or INDETERMINATE if a change may have been made.
 */
public interface CatalogStore {
    /** The name of the entry of a namespace. */
    static String namespaceEntry(List<String> levels) {
        return "namespace\u001f" + String.join("\u001f", levels);
    }

    /** All entries whose names begin with {@code prefix}, as of this call or later, in order of their names. */
    Map<String, String> entries(String prefix);

    /**
     * Applies all changes atomically. Returns false and applies none if an entry does not have the expected value. Also returns true if all
     * entries already have their new values, which happens after a lost response.
     */
    boolean swap(List<Change> changes);

    /**
     * @param expected the present value; null if there must be none
     * @param next the value afterwards; null removes the entry
     */
    record Change(
            String name,
            @Nullable String expected,
            @Nullable String next) {}
}
