// SPDX-License-Identifier: Apache-2.0
/** Assigns the work of a commit to the writer slots of this broker and of others. */
@NullMarked
package io.freshet.tables.engine.writers;

import org.jspecify.annotations.NullMarked;
