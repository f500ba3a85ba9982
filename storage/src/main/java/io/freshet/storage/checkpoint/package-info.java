// SPDX-License-Identifier: Apache-2.0
/**
 * Copies of checkpoints on the disks of nodes, from which a stream opens while the object store is unavailable. Start with
 * {@link io.freshet.storage.checkpoint.CheckpointCopies}; see storage/design/checkpoint-copies.md.
 */
@NullMarked
package io.freshet.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
