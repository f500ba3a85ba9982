// SPDX-License-Identifier: Apache-2.0
/** Records on their way into a table: rows and dead letters in files that a commit will name. */
@NullMarked
package io.freshet.tables.engine.batch;

import org.jspecify.annotations.NullMarked;
