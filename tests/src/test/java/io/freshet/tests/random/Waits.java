// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The clients that are waiting to be served, and since when. Thread-safe. */
final class Waits {
    private final Set<Wait> open = ConcurrentHashMap.newKeySet();

    final class Wait implements AutoCloseable {
        private final String client;
        private volatile long sinceMs = Tasks.nowMs();

        private Wait(String client) {
            this.client = client;
        }

        void progress() {
            sinceMs = Tasks.nowMs();
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }

    Wait begin(String client) {
        Wait wait = new Wait(client);
        open.add(wait);
        return wait;
    }

    void during(String client, Tasks.Action action) throws Exception {
        Wait wait = begin(client);
        try (wait) {
            action.run();
        }
    }

    List<String> longerThan(Duration duration) {
        return open.stream()
                .filter(wait -> Tasks.nowMs() - wait.sinceMs >= duration.toMillis())
                .map(wait -> wait.client)
                .toList();
    }

    /** Also reaches the wait that spans the client's retries. */
    void progress(Wait attempt) {
        open.stream().filter(wait -> wait.client.equals(attempt.client)).forEach(Wait::progress);
    }

    void reset() {
        open.forEach(Wait::progress);
    }
}
