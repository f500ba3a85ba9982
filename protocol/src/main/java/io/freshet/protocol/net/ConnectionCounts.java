// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ConnectionLimits;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** Open connections in all, per client address and per listener. Safe for use by many threads. */
final class ConnectionCounts {
    private final Map<InetAddress, Integer> perAddress = new HashMap<>();
    private final Map<String, Integer> perListener = new HashMap<>();
    private ConnectionLimits limits;
    private int open;

    ConnectionCounts(ConnectionLimits limits) {
        this.limits = limits;
    }

    synchronized void limit(ConnectionLimits newLimits) {
        limits = newLimits;
    }

    /** Counts a connection of {@code client}, unless a limit is reached. */
    synchronized boolean tryOpen(String listener, InetAddress client) {
        int ofClient = perAddress.getOrDefault(client, 0);
        int ofListener = perListener.getOrDefault(listener, 0);
        if (open >= limits.all()
                || ofClient >= limits.of(client)
                || ofListener >= limits.ofListeners().getOrDefault(listener, Integer.MAX_VALUE)) {
            return false;
        }
        open++;
        perAddress.put(client, ofClient + 1);
        perListener.put(listener, ofListener + 1);
        return true;
    }

    synchronized void close(String listener, InetAddress client) {
        open--;
        perAddress.computeIfPresent(client, (address, count) -> count == 1 ? null : count - 1);
        perListener.merge(listener, -1, Integer::sum);
    }

    /** Ignores the limits of addresses, which affect only their own clients, and listeners that a limit of 0 disables. */
    synchronized boolean isFull() {
        return open >= limits.all()
                || limits.ofListeners().entrySet().stream()
                        .anyMatch(limit -> limit.getValue() > 0 && open(limit.getKey()) >= limit.getValue());
    }

    synchronized int open() {
        return open;
    }

    synchronized int open(String listener) {
        return perListener.getOrDefault(listener, 0);
    }
}
