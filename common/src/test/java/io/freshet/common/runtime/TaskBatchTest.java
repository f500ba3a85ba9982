// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class TaskBatchTest {
    private final List<Runnable> submitted = new ArrayList<>();
    private final Executor executor = submitted::add;
    private final List<Integer> ran = new ArrayList<>();

    private static void fail() {
        throw new IllegalStateException("injected");
    }

    @Test
    void submitsOnceAtTheEndOfTheOutermostBatch() {
        TaskBatch.collect(() -> {
            TaskBatch.collect(() -> TaskBatch.execute(executor, () -> ran.add(1)));
            TaskBatch.execute(executor, () -> ran.add(2));
            assertThat(submitted).isEmpty();
        });
        assertThat(submitted).hasSize(1);
        submitted.get(0).run();
        assertThat(ran).containsExactly(1, 2);
    }

    @Test
    void failuresLoseNoOtherTask() {
        assertThatThrownBy(() -> TaskBatch.collect(() -> {
                    TaskBatch.execute(executor, TaskBatchTest::fail);
                    TaskBatch.execute(executor, () -> ran.add(1));
                    fail();
                }))
                .hasMessage("injected");
        TaskBatch.execute(executor, () -> ran.add(2));
        submitted.forEach(Runnable::run);
        assertThat(ran).containsExactly(1, 2);
    }

    @Test
    void theCallerRunsARejectedTask() {
        Executor stopped = task -> {
            throw new RejectedExecutionException();
        };
        TaskBatch.execute(stopped, () -> ran.add(1));
        assertThat(ran).containsExactly(1);
    }

    @Test
    void aTaskAtTheEndRunsOnceAndOnlyInABatch() {
        Runnable task = () -> ran.add(1);
        assertThat(TaskBatch.runAtEnd(task)).isFalse();

        TaskBatch.collect(() -> {
            assertThat(TaskBatch.runAtEnd(task)).isTrue();
            TaskBatch.collect(() -> TaskBatch.runAtEnd(task));
            ran.add(0);
        });

        assertThat(ran).containsExactly(0, 1);
    }
}
