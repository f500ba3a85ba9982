// SPDX-License-Identifier: Apache-2.0
/** Records of Kafka as rows: their columns, the files that they are written to, and what is found in a table. */
@NullMarked
package io.freshet.tables.engine.rows;

import org.jspecify.annotations.NullMarked;
