// SPDX-License-Identifier: Apache-2.0
/** Finds damaged data objects, and serves the broker's part of their repair. */
@NullMarked
package io.freshet.server.damage;

import org.jspecify.annotations.NullMarked;
