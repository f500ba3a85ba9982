// SPDX-License-Identifier: Apache-2.0
/** The stores of the replicated WAL, on the disks of the voters. */
@NullMarked
package io.freshet.wal.replica;

import org.jspecify.annotations.NullMarked;
