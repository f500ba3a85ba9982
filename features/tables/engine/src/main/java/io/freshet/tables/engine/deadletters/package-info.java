// SPDX-License-Identifier: Apache-2.0
/** The table beside a table that holds the records which do not fit into it. */
@NullMarked
package io.freshet.tables.engine.deadletters;

import org.jspecify.annotations.NullMarked;
