// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<String> begun = new ArrayList<>();
    private final HandshakeQueue queue = new HandshakeQueue((delayMs, task) -> {
        timers.add(task);
        return () -> timers.remove(task);
    });

    @Test
    void oneBeginsInEachTurnAndWhoHasLeftTakesNone() {
        Runnable gone = () -> begun.add("gone");
        queue.add(() -> begun.add("first"));
        queue.add(gone);
        queue.add(() -> begun.add("second"));
        queue.add(() -> begun.add("third"));
        assertThat(begun).containsExactly("first");

        queue.remove(gone);
        timers.remove().run();

        assertThat(begun).containsExactly("first", "second");
    }

    @Test
    void afterAQuietTurnNobodyWaits() {
        queue.add(() -> begun.add("first"));
        timers.remove().run();

        queue.add(() -> begun.add("second"));

        assertThat(begun).containsExactly("first", "second");
    }
}
