// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ConnectionLimits.Rates;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Rate-limits new connections. A connection that exceeds the rate is delayed, or rejected if the delay would be long. Bursts of one
 * second's quota are allowed. Thread-safe.
 */
final class ConnectionRates {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long LONGEST_WAIT_NS = SECOND_NS;
    private static final int KEPT_AT_LEAST = 1_000;

    /** When the next connection of a listener, an address or all ({@code ""}) would be on time. */
    private final Map<Object, Long> nextNs = new HashMap<>();

    private Rates rates = Rates.NONE;
    private int checkSize = KEPT_AT_LEAST;

    synchronized void limit(Rates newRates) {
        rates = newRates;
    }

    /** The delay for a connection in ns; empty if it is rejected. */
    synchronized OptionalLong admit(String listener, InetAddress client, long nowNs) {
        if (rates.equals(Rates.NONE)) {
            return OptionalLong.of(0);
        }
        double ofAll = listener.equals(rates.peers()) ? Rates.UNLIMITED : rates.all();
        double ofListener = rates.ofListeners().getOrDefault(listener, Rates.UNLIMITED);
        double ofClient = rates.of(client);
        long waitNs = Math.max(
                waitNs("", ofAll, nowNs),
                Math.max(waitNs(listener, ofListener, nowNs), waitNs(client, ofClient, nowNs)));
        if (waitNs > LONGEST_WAIT_NS) {
            return OptionalLong.empty();
        }
        count("", ofAll, nowNs);
        count(listener, ofListener, nowNs);
        count(client, ofClient, nowNs);
        return OptionalLong.of(waitNs);
    }

    private long waitNs(Object key, double perSecond, long nowNs) {
        if (perSecond == Rates.UNLIMITED) {
            return 0;
        }
        return perSecond <= 0 ? Long.MAX_VALUE : Math.max(0, turn(key, nowNs) - nowNs);
    }

    /** What was not used is saved for a second at most. */
    private long turn(Object key, long nowNs) {
        Long next = nextNs.get(key);
        long savedNs = nowNs - SECOND_NS;
        return next == null || next - savedNs < 0 ? savedNs : next;
    }

    private void count(Object key, double perSecond, long nowNs) {
        if (perSecond == Rates.UNLIMITED) {
            return;
        }
        nextNs.put(key, turn(key, nowNs) + (long) (SECOND_NS / perSecond));
        if (nextNs.size() > checkSize) {
            nextNs.values().removeIf(next -> next - (nowNs - SECOND_NS) < 0);
            checkSize = Math.max(KEPT_AT_LEAST, 2 * nextNs.size());
        }
    }
}
