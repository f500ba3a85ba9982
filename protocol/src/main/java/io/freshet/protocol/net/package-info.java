// SPDX-License-Identifier: Apache-2.0
/**
 * The Netty front end: framing, request memory, connections and request ordering. A connection's state is confined to its event loop. Other
 * threads may only use {@code RequestMemory} and {@code ConnectionCounts}, and respond to requests.
 */
@NullMarked
package io.freshet.protocol.net;

import org.jspecify.annotations.NullMarked;
