// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** One node's copies of checkpoints. The messages are specified in storage/design/formats.md. Thread-safe; never blocks. */
public interface CheckpointHolder {
    /** Stores frames. The response has the holder's incarnation, and lists the checkpoints for which it lacks state blocks. */
    CompletableFuture<ByteBuffer> put(ByteBuffer frames);

    /** Returns the frames of the checkpoints at the given end offsets of streams, as far as it has them. */
    CompletableFuture<ByteBuffer> get(ByteBuffer ends);
}
