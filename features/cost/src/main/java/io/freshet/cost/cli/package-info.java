// SPDX-License-Identifier: Apache-2.0
/** The command {@code freshet cost}. */
@NullMarked
package io.freshet.cost.cli;

import org.jspecify.annotations.NullMarked;
