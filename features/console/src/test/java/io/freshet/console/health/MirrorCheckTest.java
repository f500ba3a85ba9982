// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MirrorCheckTest implements Clock {
    private long nowMs = 1_000_000;
    private Optional<Event> newest = Optional.empty();

    @Test
    void theAgeSurvivesAnElection() {
        assertThat(check(9_000L)).isEmpty();
        record(Problem.BAD, check(22_000L).get(0));
        nowMs += 60_000;
        assertThat(check(300L, 1_300L)).singleElement().asString().contains("for 82 s");
        nowMs += 15_000;
        assertThat(check(15_300L)).singleElement().asString().contains("for 97 s");
    }

    @Test
    void progressEndsTheProblem() {
        record(Problem.BAD, check(22_000L).get(0));
        assertThat(check(0L)).isEmpty();
        assertThat(check(30L, 50L)).isEmpty();
    }

    @Test
    void aLaterOutageHasItsOwnAge() {
        record("good", check(22_000L).get(0));
        nowMs += 60_000;
        assertThat(check(11_000L)).singleElement().asString().contains("for 11 s");
    }

    private void record(String level, String text) {
        newest = Optional.of(new Event(nowMs, -1, level, text, null, MirrorCheck.KEY));
    }

    private List<String> check(Long... delaysMs) {
        Iterator<Long> responses = List.of(delaysMs).iterator();
        MirrorCheck check = new MirrorCheck(
                () -> CompletableFuture.completedFuture(responses.next()), () -> newest, this, (delayMs, task) -> {
                    task.run();
                    return () -> {};
                });
        return check.problems().join().stream().map(Problem::what).toList();
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }
}
