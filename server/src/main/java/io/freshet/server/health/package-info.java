// SPDX-License-Identifier: Apache-2.0
/** Monitors the quorum, the lease and the stores, for readiness and warnings. */
@NullMarked
package io.freshet.server.health;

import org.jspecify.annotations.NullMarked;
