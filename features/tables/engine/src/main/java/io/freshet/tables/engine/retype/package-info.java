// SPDX-License-Identifier: Apache-2.0
/** Finds the columns whose types differ from those of a new table, and converts rows to the right types. Runs on the caller's thread. */
@NullMarked
package io.freshet.tables.engine.retype;

import org.jspecify.annotations.NullMarked;
