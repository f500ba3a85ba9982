// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** A request body in memory. Its buffer grows as bytes arrive, and its capacity counts against the budget. Confined to the event loop. */
final class RequestBody {
    private final MemoryBudget.Share share;
    private final int maxBytes;
    private byte[] buffer = new byte[0];
    private int size;

    /** @param maxBytes the declared length, or the route's limit for a chunked body */
    RequestBody(MemoryBudget.Share share, int maxBytes) {
        this.share = share;
        this.maxBytes = maxBytes;
    }

    boolean isWithinLimit(ByteBuf more) {
        return more.readableBytes() <= maxBytes - size;
    }

    /** Returns false if the budget has no room. */
    boolean append(ByteBuf more) {
        int newSize = size + more.readableBytes();
        if (newSize > buffer.length) {
            int capacity = Math.min(maxBytes, Math.max(newSize, 2 * buffer.length));
            if (!share.growTo(capacity)) {
                return false;
            }
            buffer = Arrays.copyOf(buffer, capacity);
        }
        more.readBytes(buffer, size, newSize - size);
        size = newSize;
        return true;
    }

    void markSlow() {
        share.markSlow();
    }

    /** The complete body, which counts against the budget until {@link #release}. */
    byte[] finish() {
        share.pin();
        if (size < buffer.length) {
            buffer = Arrays.copyOf(buffer, size);
        }
        return buffer;
    }

    void release() {
        share.release();
    }
}
