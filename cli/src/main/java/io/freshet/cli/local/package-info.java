// SPDX-License-Identifier: Apache-2.0
/**
 * Runs several nodes on one machine as separate processes, for evaluation and tests. {@link io.freshet.command.local.LocalCluster} defines
 * the layout, and {@link io.freshet.cli.local.NodeProcess} runs a node. Not for production. Single-threaded.
 */
@NullMarked
package io.freshet.cli.local;

import org.jspecify.annotations.NullMarked;
