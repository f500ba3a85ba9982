// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SerialTasksTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final SerialTasks tasks = new SerialTasks(pool::add);
    private final List<String> events = new ArrayList<>();

    @Test
    void runsTasksInOrderOnOneThreadDespiteAFailure() {
        tasks.execute(() -> {
            tasks.execute(() -> events.add("third"));
            events.add("first");
            throw new IllegalStateException("expected by the test");
        });
        tasks.execute(() -> events.add("second"));

        pool.remove().run();

        assertThat(events).containsExactly("first", "second", "third");
        assertThat(pool).isEmpty();
    }

    @Test
    void aWakeDuringARoundStartsAnotherRound() {
        tasks.execute(() -> tasks.setRound(() -> {
            if (events.isEmpty()) {
                tasks.wake();
            }
            events.add("round");
        }));
        pool.remove().run();
        assertThat(events).hasSize(2);

        tasks.wake();
        pool.remove().run();
        assertThat(events).hasSize(3);
    }
}
