// SPDX-License-Identifier: Apache-2.0
/** Replaces lost and damaged data objects. Start with {@link io.freshet.recovery.repair.Repair}. */
@NullMarked
package io.freshet.recovery.repair;

import org.jspecify.annotations.NullMarked;
