// SPDX-License-Identifier: Apache-2.0

/** Divides the CPU between table writers and the other work of their machine. */
@NullMarked
package io.freshet.tables.engine.cpu;

import org.jspecify.annotations.NullMarked;
