// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.QuorumContact;
import io.freshet.server.lifecycle.SteppedTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuorumWatchTest {
    private final SteppedTime time = new SteppedTime();
    private Optional<QuorumContact> contact = Optional.empty();
    private long applied = -1;
    private final QuorumWatch watch =
            new QuorumWatch(() -> contact, () -> applied, () -> false, time, Duration.ofSeconds(6));

    private void hear(long highWatermark) {
        contact = Optional.of(new QuorumContact(time.nanoTime(), highWatermark));
    }

    @Test
    void isReadyOnlyAfterCatchingUp() {
        assertThat(watch.problems()).containsExactly(QuorumWatch.NO_LEADER);
        hear(100);
        applied = 98;
        assertThat(watch.problems()).containsExactly(QuorumWatch.BEHIND);
        applied = 99;
        assertThat(watch.problems()).isEmpty();
    }

    @Test
    void toleratesAnElectionButNotALostMajority() {
        hear(0);
        watch.update();
        contact = Optional.empty();
        time.advance(6_000);
        assertThat(watch.problems()).isEmpty();
        time.advance(50);
        assertThat(watch.problems()).containsExactly(QuorumWatch.NO_LEADER);
        hear(0);
        assertThat(watch.problems()).isEmpty();
    }

    @Test
    void aBusyLogThatIsAlwaysSlightlyAheadIsNoProblemButAStuckNodeIs() {
        hear(10);
        watch.update();
        for (int end = 20; end < 1_000; end += 10) {
            time.advance(250);
            hear(end);
            applied = end - 5L;
            assertThat(watch.problems()).isEmpty();
        }
        time.advance(7_000);
        hear(2_000);
        assertThat(watch.problems()).containsExactly(QuorumWatch.BEHIND);
    }
}
