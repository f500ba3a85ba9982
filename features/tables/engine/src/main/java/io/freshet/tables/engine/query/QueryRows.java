// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives the result of a query, row by row. */
public interface QueryRows {
    /** Comes once, before all rows. */
    void begin(List<Column> columns);

    /** @param values as texts, or as JSON if that was asked for */
    void row(List<@Nullable String> values);

    /** @param isNumber whether its values are numbers, not texts or anything else */
    record Column(String name, boolean isNumber) {}
}
