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

    @Test
    void theCallerRunsOnlyItsOwnTaskAndOneRound() {
        tasks.executeHere(() -> {
            tasks.setRound(() -> events.add("round"));
            tasks.executeHere(() -> events.add("nested"));
            events.add("own");
        });
        assertThat(events).containsExactly("own", "round");

        tasks.executeHere(() -> events.add("later"));
        pool.remove().run();
        assertThat(events).containsExactly("own", "round", "nested", "later", "round");

        tasks.executeHere(() -> events.add("idle"));
        assertThat(events).endsWith("idle", "round");
        assertThat(pool).isEmpty();
    }
}
