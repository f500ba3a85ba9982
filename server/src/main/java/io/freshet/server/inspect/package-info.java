// SPDX-License-Identifier: Apache-2.0
/**
 * The read-only JSON endpoints on the console's HTTP listener from which {@code freshet storage} reads a running node's streams and
 * objects.
 */
@NullMarked
package io.freshet.server.inspect;

import org.jspecify.annotations.NullMarked;
