// SPDX-License-Identifier: Apache-2.0
/** Partitions and sort order, as the settings want them. */
@NullMarked
package io.freshet.tables.engine.shape;

import org.jspecify.annotations.NullMarked;
