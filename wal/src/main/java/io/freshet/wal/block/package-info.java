// SPDX-License-Identifier: Apache-2.0
/**
 * The block WAL: a write-ahead log in a ring on one preallocated file or raw device. {@link io.freshet.wal.block.BlockWal} is the entry
 * point, and {@link io.freshet.wal.block.BlockDevice} is the I/O interface. One thread per lane writes; opening and recovery run on the
 * opener's thread before that thread starts.
 */
@NullMarked
package io.freshet.wal.block;

import org.jspecify.annotations.NullMarked;
