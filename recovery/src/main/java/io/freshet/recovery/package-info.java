// SPDX-License-Identifier: Apache-2.0
/**
 * Verifies the object store and recovers a cluster from it. Calls block, so they belong on the thread of a command, never on a server's
 * event loop. Results are returned, and progress goes to a {@link io.freshet.recovery.RecoveryListener}.
 */
@NullMarked
package io.freshet.recovery;

import org.jspecify.annotations.NullMarked;
