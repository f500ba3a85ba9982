// SPDX-License-Identifier: Apache-2.0
/** Sends clients to the brokers of their zone, and forwards the requests that only a leader can serve. */
@NullMarked
package io.freshet.zones.route;

import org.jspecify.annotations.NullMarked;
