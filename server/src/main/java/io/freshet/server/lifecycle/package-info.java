// SPDX-License-Identifier: Apache-2.0
/** The state of a node from startup to shutdown. */
@NullMarked
package io.freshet.server.lifecycle;

import org.jspecify.annotations.NullMarked;
