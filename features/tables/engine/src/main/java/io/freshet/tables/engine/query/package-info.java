// SPDX-License-Identifier: Apache-2.0
/** SQL over tables: DuckDB reads the files that Iceberg names. One thread at a time. */
@NullMarked
package io.freshet.tables.engine.query;

import org.jspecify.annotations.NullMarked;
