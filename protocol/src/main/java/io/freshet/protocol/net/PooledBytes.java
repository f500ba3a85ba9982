// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.buffer.SharedBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;

/** Pooled memory outside the heap, for records that did not arrive in a request. Thread-safe. */
public final class PooledBytes implements SharedBytes {
    private final ByteBuf buffer;
    private final int sizeBytes;

    /** The caller fills {@link #view} before it shares the bytes, and owns one reference. */
    public PooledBytes(int sizeBytes) {
        this.buffer = PooledByteBufAllocator.DEFAULT.directBuffer(sizeBytes, sizeBytes);
        this.sizeBytes = sizeBytes;
    }

    /** Includes the allocator's rounding. */
    public int allocatedBytes() {
        return Frame.pooledBytes(sizeBytes);
    }

    @Override
    public ByteBuffer view() {
        return buffer.nioBuffer(0, sizeBytes);
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public SharedBytes retain() {
        buffer.retain();
        return this;
    }

    @Override
    public void release() {
        buffer.release();
    }
}
