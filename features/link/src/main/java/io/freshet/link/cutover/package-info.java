// SPDX-License-Identifier: Apache-2.0
/** The gates, and the commands that change which cluster orders the writes to a topic. They block, on threads of their own. */
@NullMarked
package io.freshet.link.cutover;

import org.jspecify.annotations.NullMarked;
