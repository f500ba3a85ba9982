// SPDX-License-Identifier: Apache-2.0
/** Compares a table with its topic, for {@code freshet table verify}. */
@NullMarked
package io.freshet.tables.engine.verify;

import org.jspecify.annotations.NullMarked;
