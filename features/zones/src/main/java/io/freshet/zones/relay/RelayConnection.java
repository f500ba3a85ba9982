// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.protocol.WriteKind;
import io.freshet.wal.ProducerWindow;
import io.freshet.wal.Urgency;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One connection of a client. Once one of its messages has failed, no later one is sent to the same owner. Thread-safe. */
public final class RelayConnection {
    private final Set<Integer> failedOwners = ConcurrentHashMap.newKeySet();
    private @Nullable ProducerWindow window;
    private int inFlight;

    /** Whether a message has failed. */
    public boolean isBroken() {
        return !failedOwners.isEmpty();
    }

    boolean hasFailed(int ownerId) {
        return failedOwners.contains(ownerId);
    }

    void failed(int ownerId) {
        failedOwners.add(ownerId);
    }

    /** Returns whether the client waits for this message, and has no other in flight. */
    synchronized boolean sent(long nowNs, RelayMessage message, int lingerMs) {
        if (window == null) {
            window = new ProducerWindow(nowNs);
        }
        inFlight++;
        return window.sent(nowNs, message.recordCount(), message.recordBytes(), lingerMs) != Urgency.NONE
                && inFlight == 1;
    }

    /** What the client waits for with the message that was sent last. */
    synchronized WriteKind kindOf(RelayMessage message, int batches) {
        return WriteKind.ofRecords(
                message.recordCount(), message.recordBytes(), batches, window != null && window.hasFullBatches());
    }

    synchronized void finished(long nowNs, RelayMessage message) {
        inFlight--;
        Objects.requireNonNull(window).responded(nowNs, message.recordCount(), message.recordBytes());
    }
}
