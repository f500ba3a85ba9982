// SPDX-License-Identifier: Apache-2.0
/** Writes records, as rows and dead letters, to the files that a later commit adds to a table. */
@NullMarked
package io.freshet.tables.engine.batch;

import org.jspecify.annotations.NullMarked;
