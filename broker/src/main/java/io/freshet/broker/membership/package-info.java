// SPDX-License-Identifier: Apache-2.0
/**
 * This broker's cluster membership: it sends heartbeats to the active controller and tracks how long it may act as owner without a
 * response. Runs on the scheduler and on the threads that deliver responses; nothing blocks.
 */
@NullMarked
package io.freshet.broker.membership;

import org.jspecify.annotations.NullMarked;
