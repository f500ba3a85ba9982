// SPDX-License-Identifier: Apache-2.0
/**
 * Several nodes on one machine, each a process of its own, for trying out and for tests: {@link io.freshet.command.local.Fleet}
 * says where what is, {@link io.freshet.cli.local.NodeProcess} runs one. Not for production. One thread.
 */
@NullMarked
package io.freshet.cli.local;

import org.jspecify.annotations.NullMarked;
