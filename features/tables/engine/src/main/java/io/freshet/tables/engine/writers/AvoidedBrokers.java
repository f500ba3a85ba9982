// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The brokers whose writers have failed for one table, with an exponential backoff. Thread-safe. */
final class AvoidedBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(AvoidedBrokers.class);
    private static final long FIRST_SECONDS = 5;
    private static final long MAX_SECONDS = 300;

    private final String topic;
    private final Clock clock;
    private final Map<Integer, Backoff> backoffs = new HashMap<>();

    private record Backoff(long seconds, long sinceNanos) {}

    AvoidedBrokers(String topic, Clock clock) {
        this.topic = topic;
        this.clock = clock;
    }

    synchronized boolean contains(int brokerId) {
        Backoff backoff = backoffs.get(brokerId);
        return backoff != null && clock.nanoTime() - backoff.sinceNanos < TimeUnit.SECONDS.toNanos(backoff.seconds);
    }

    /** Several writers that fail together count once. */
    synchronized void failed(int brokerId, String reason) {
        if (contains(brokerId)) {
            return;
        }
        Backoff last = backoffs.get(brokerId);
        long seconds = last == null ? FIRST_SECONDS : Math.min(MAX_SECONDS, 2 * last.seconds);
        backoffs.put(brokerId, new Backoff(seconds, clock.nanoTime()));
        LOG.info(
                "The table for topic {} does not use writers of broker {} for {} s: {}",
                topic,
                brokerId,
                seconds,
                reason);
    }

    synchronized void succeeded(int brokerId) {
        if (!contains(brokerId)) {
            backoffs.remove(brokerId);
        }
    }
}
