// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.Map;
import org.apache.iceberg.types.Types.StructType;

/**
 * The columns that a schema or a value needs.
 *
 * @param sources see {@link ValueSchema}
 * @param isInferred whether the types come from a value
 */
public record RequiredColumns(StructType columns, Map<Integer, Source> sources, boolean isInferred) {}
