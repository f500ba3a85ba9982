// SPDX-License-Identifier: Apache-2.0
/** The replicated WAL: a node's replica on its disk, and how an owner writes, changes replicas and is taken over. */
@NullMarked
package io.freshet.wal.replica;

import org.jspecify.annotations.NullMarked;
