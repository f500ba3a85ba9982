// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;

/** Carries commands to the {@link CommandService} of another node. Safe for use by many threads. */
public interface CommandChannel extends AutoCloseable {
    /**
     * Sends one command. Several commands may be in flight to the same node.
     *
     * @param command is not modified, and the caller must not modify it until the future completes
     * @param timeoutMs the response timeout
     * @return the response; fails with UNAVAILABLE if {@code to} certainly did not receive the command, and with INDETERMINATE if it may
     *     have. May complete on the channel's thread, so dependent stages must not block
     */
    CompletableFuture<ByteBuffer> send(Node to, ByteBuffer command, long timeoutMs);

    /** Fails the commands that are in flight. Further calls have no effect. */
    @Override
    void close();
}
