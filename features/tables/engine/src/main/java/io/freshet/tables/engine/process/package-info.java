// SPDX-License-Identifier: Apache-2.0
/** A second Java process beside the server's: how it starts, logs and ends, and how the two call each other. */
@NullMarked
package io.freshet.tables.engine.process;

import org.jspecify.annotations.NullMarked;
