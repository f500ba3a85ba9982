// SPDX-License-Identifier: Apache-2.0
/** The broker's side of {@code freshet link}, and the status and metrics of links. Commands block, on a pool of their own. */
@NullMarked
package io.freshet.link.admin;

import org.jspecify.annotations.NullMarked;
