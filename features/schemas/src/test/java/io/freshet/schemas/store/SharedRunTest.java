// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedRunTest {
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();
    private final SharedRun shared = new SharedRun(() -> {
        runs.add(new CompletableFuture<>());
        return runs.get(runs.size() - 1);
    });

    @Test
    void callersWhoArriveDuringARunShareTheNextOne() {
        CompletableFuture<Void> first = shared.join();
        List<CompletableFuture<Void>> later =
                Stream.generate(shared::join).limit(1000).toList();
        assertThat(runs).hasSize(1);

        runs.get(0).complete(null);
        assertThat(first).isCompleted();
        assertThat(later).noneMatch(CompletableFuture::isDone);

        runs.get(1).complete(null);
        assertThat(later).allSatisfy(caller -> assertThat(caller).isCompleted());
        assertThat(runs).hasSize(2);
    }

    @Test
    void aFailureOrACancellationDoesNotAffectOtherRunsOrCallers() {
        CompletableFuture<Void> first = shared.join();
        shared.join().cancel(false);
        CompletableFuture<Void> second = shared.join();

        runs.get(0).completeExceptionally(new IllegalStateException("no leader"));
        runs.get(1).complete(null);

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompleted();
    }
}
