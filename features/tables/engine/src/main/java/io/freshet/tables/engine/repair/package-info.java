// SPDX-License-Identifier: Apache-2.0
/** Operator actions on published offsets: reading them again, discarding some, and converting dead letters to rows. */
@NullMarked
package io.freshet.tables.engine.repair;

import org.jspecify.annotations.NullMarked;
