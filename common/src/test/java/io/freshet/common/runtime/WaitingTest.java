// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class WaitingTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Queue<CompletableFuture<String>> responses = new ArrayDeque<>();

    private void failing(ErrorKind... kinds) {
        for (ErrorKind kind : kinds) {
            responses.add(CompletableFuture.failedFuture(new FreshetException(kind, kind.name())));
        }
    }

    @Test
    void triesAgainWhatTheQuorumCouldNotTakeOrMayHaveTaken() {
        failing(ErrorKind.UNAVAILABLE, ErrorKind.INDETERMINATE);
        responses.add(CompletableFuture.completedFuture("registered"));
        assertThat(Waiting.onTries("it", 3, LONG, () -> responses.remove())).isEqualTo("registered");
    }

    @Test
    void failsAfterTheLastTry() {
        failing(ErrorKind.UNAVAILABLE, ErrorKind.UNAVAILABLE, ErrorKind.UNAVAILABLE);
        assertThatThrownBy(() -> Waiting.onTries("it", 2, LONG, () -> responses.remove()))
                .hasMessageContaining("UNAVAILABLE");
        assertThat(responses).hasSize(1);
    }

    @Test
    void failsAtOnceWhenNoTryCanHelp() {
        for (ErrorKind kind : List.of(ErrorKind.FENCED, ErrorKind.INVALID)) {
            responses.clear();
            failing(kind, kind);
            assertThatThrownBy(() -> Waiting.onTries("it", 5, LONG, () -> responses.remove()))
                    .hasMessageContaining(kind.name());
            assertThat(responses).hasSize(1);
        }
    }

    @Test
    void waitsBeyondTheTimeoutWhileThereIsProgress() {
        CompletableFuture<String> result = new CompletableFuture<>();
        AtomicLong steps = new AtomicLong();
        LongSupplier progress = () -> {
            if (steps.incrementAndGet() == 5) {
                result.complete("done");
            }
            return steps.get();
        };
        assertThat(Waiting.whileProgressing("The work", Duration.ofMillis(1), progress, result))
                .isEqualTo("done");
    }

    @Test
    void aMissingResponseIsIndeterminate() {
        assertThatThrownBy(() -> Waiting.forResponse(new CompletableFuture<>(), 1, "The source"))
                .hasMessage("The source did not respond within 1 ms")
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INDETERMINATE));
    }

    @Test
    void timesOutWithoutProgress() {
        assertThatThrownBy(() ->
                        Waiting.whileProgressing("The work", Duration.ofMillis(1), () -> 7, new CompletableFuture<>()))
                .hasMessageContaining("The work made no progress");
    }
}
