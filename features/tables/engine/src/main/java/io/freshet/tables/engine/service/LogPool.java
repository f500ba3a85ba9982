// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.engine.topic.ConsumerLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A pool of Kafka clients, so that rounds do not have to reconnect. Thread-safe. */
final class LogPool implements AutoCloseable {
    /**
     * Fetches are small, because many topics are published in the memory of a server that has other work, and because producers wait while
     * an event loop collects the batches of a response.
     */
    private static final Map<String, String> READING = Map.of(
            "client.id", "freshet-tables",
            "fetch.max.bytes", Integer.toString(1 << 20),
            "fetch.max.wait.ms", "100",
            "default.api.timeout.ms", "30000");

    private final Supplier<Map<String, Object>> settings;
    private final int maxIdle;
    private final Deque<ConsumerLog> idle = new ArrayDeque<>();
    private boolean isClosed;

    /** @param maxIdle each idle client keeps its buffers and connections */
    LogPool(Supplier<Map<String, Object>> settings, int maxIdle) {
        this.maxIdle = maxIdle;
        this.settings = settings;
    }

    /** The caller must return the log to the pool, or close it after a failure. */
    ConsumerLog take(String topic) {
        ConsumerLog known;
        synchronized (this) {
            known = idle.poll();
        }
        if (known != null) {
            return known.about(topic);
        }
        Map<String, Object> all = new HashMap<>(settings.get());
        all.putAll(READING);
        return ConsumerLog.open(topic, all);
    }

    void giveBack(ConsumerLog log) {
        synchronized (this) {
            if (!isClosed && idle.size() < maxIdle) {
                idle.push(log);
                return;
            }
        }
        log.close();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        idle.forEach(ConsumerLog::close);
        idle.clear();
    }
}
