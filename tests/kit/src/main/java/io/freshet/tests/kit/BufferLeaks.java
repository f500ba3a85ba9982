// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;

/** Reports the Netty buffers of this JVM that became garbage without being released as {@link Incidents}. */
public final class BufferLeaks {
    private BufferLeaks() {}

    static void install() {
        ByteBufUtil.setLeakListener((type, records) -> Incidents.report("LEAK of a " + type + records));
    }

    /** Netty notices a leak only at the first allocation after the buffer was collected. */
    public static void detect() {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        Reference<Object> marker = new PhantomReference<>(new Object(), queue);
        System.gc();
        try {
            queue.remove(10_000);
            queue.remove(10); // the JVM enqueues the references of one collection in any order
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Reference.reachabilityFence(marker);
        UnpooledByteBufAllocator.DEFAULT.directBuffer(1).release();
    }
}
