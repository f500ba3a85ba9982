// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Stops what a failed test has left running, so that it does not disturb the next class. Thread-safe. */
public final class Leftovers {
    private static final Queue<Runnable> STOPS = new ConcurrentLinkedQueue<>();

    private Leftovers() {}

    /** @param stop runs after the current test class, and must be idempotent */
    public static void add(Runnable stop) {
        STOPS.add(stop);
    }

    static void stopAll() {
        Stream.generate(STOPS::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
    }
}
