// SPDX-License-Identifier: Apache-2.0
/** Values as columns: which types they need, how a table gets them, and how a value goes in. */
@NullMarked
package io.freshet.tables.engine.columns;

import org.jspecify.annotations.NullMarked;
