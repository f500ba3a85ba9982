// SPDX-License-Identifier: Apache-2.0
/** The description of a local cluster that {@code freshet up --brokers} stores in its directory. */
@NullMarked
package io.freshet.command.local;

import org.jspecify.annotations.NullMarked;
