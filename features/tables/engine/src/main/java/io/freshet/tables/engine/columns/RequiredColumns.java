// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.types.Types.StructType;

/**
 * The columns that a schema or a value needs.
 *
 * @param sources see {@link ValueSchema}
 * @param isInferred whether the types come from a value
 * @param isOptional whether fields may remain without columns, so that only those are added that the limits allow
 */
public record RequiredColumns(
        StructType columns, Map<Integer, Source> sources, boolean isInferred, boolean isOptional) {
    public RequiredColumns(StructType columns, Map<Integer, Source> sources, boolean isInferred) {
        this(columns, sources, isInferred, false);
    }

    /** The same for each top-level field alone. */
    public List<RequiredColumns> byField() {
        return columns.fields().stream()
                .map(field -> new RequiredColumns(StructType.of(field), sources, isInferred, isOptional))
                .toList();
    }
}
