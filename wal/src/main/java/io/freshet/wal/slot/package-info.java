// SPDX-License-Identifier: Apache-2.0
/** What all WALs of numbered slots share: batching, writing to stores, trimming and reading. A {@link io.freshet.wal.slot.SlotProtocol} adds the rest. */
@NullMarked
package io.freshet.wal.slot;

import org.jspecify.annotations.NullMarked;
