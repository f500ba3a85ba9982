// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Scheduler;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Starts an event loop's TLS handshakes one at a time and lets it serve other connections in between. Otherwise they would wait for
 * hundreds of handshakes when many clients connect at once. Holds at most one entry per open connection. Confined to that loop.
 */
final class HandshakeQueue {
    private static final long GAP_MS = 2;

    private final Scheduler loop;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean isBusy;

    HandshakeQueue(Scheduler loop) {
        this.loop = loop;
    }

    /** Runs {@code begin} at once, unless another has just run. */
    void add(Runnable begin) {
        waiting.add(begin);
        if (!isBusy) {
            beginNext();
        }
    }

    /** Removes the handshake of a disconnected client so that it does not delay others. */
    void remove(Runnable begin) {
        waiting.remove(begin);
    }

    private void beginNext() {
        isBusy = !waiting.isEmpty();
        if (isBusy) {
            Runnable begin = waiting.iterator().next();
            waiting.remove(begin);
            try {
                begin.run();
            } finally {
                loop.schedule(GAP_MS, this::beginNext);
            }
        }
    }
}
