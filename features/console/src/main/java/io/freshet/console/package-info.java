// SPDX-License-Identifier: Apache-2.0
/**
 * The read-only JSON API of the web console, under {@code /api}. On any node, {@link io.freshet.console.ClusterEndpoints} serves data for
 * the whole cluster, and requests each broker's local state from its {@link io.freshet.console.NodeRequestHandler}.
 */
@NullMarked
package io.freshet.console;

import org.jspecify.annotations.NullMarked;
