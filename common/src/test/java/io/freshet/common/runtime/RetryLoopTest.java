// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetryLoopTest {
    private static final FreshetException DOWN = new FreshetException(ErrorKind.UNAVAILABLE, "down");

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Integer> failures = new ArrayList<>();

    @Test
    void failedAndThrowingAttemptsAreRetriedWhenThePolicyAllowsIt() {
        CompletableFuture<String> result = RetryLoop.run(
                () -> switch (failures.size()) {
                    case 0 -> CompletableFuture.failedFuture(DOWN);
                    case 1 -> throw DOWN;
                    default -> CompletableFuture.completedFuture("up");
                },
                (error, count, retry) -> {
                    failures.add(count);
                    tasks.add(retry);
                });

        tasks.remove().run();
        assertThat(result).isNotDone();
        tasks.remove().run();

        assertThat(result).isCompletedWithValue("up");
        assertThat(failures).containsExactly(1, 2);
    }

    @Test
    void anErrorThatThePolicyThrowsEndsTheLoopOnTheExecutor() {
        CompletableFuture<String> result =
                RetryLoop.run(() -> CompletableFuture.failedFuture(DOWN), tasks::add, (error, count, retry) -> {
                    throw error;
                });
        assertThat(result).isNotDone();

        tasks.remove().run();

        assertThatThrownBy(() -> result.getNow("")).cause().isSameAs(DOWN);
        assertThat(tasks).isEmpty();
    }
}
