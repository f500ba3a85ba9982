// SPDX-License-Identifier: Apache-2.0
/** Which query engines can read a table, given its format version, its column types and its kinds of delete files. */
@NullMarked
package io.freshet.tables.engine.readers;

import org.jspecify.annotations.NullMarked;
