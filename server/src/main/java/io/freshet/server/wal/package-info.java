// SPDX-License-Identifier: Apache-2.0
/** Decides whether a block WAL may be opened or taken over, and records the lanes in use. */
@NullMarked
package io.freshet.server.wal;

import org.jspecify.annotations.NullMarked;
