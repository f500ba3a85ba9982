// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskShortagesTest {
    @Test
    void theBusiestTopicsAreListedOnlyIfADiskLacksThroughput() {
        Problem topic =
                Problem.note(DiskShortages.CHECK, "orders", "busy", "move it").ofTopic();
        Problem iops =
                Problem.note(DiskShortages.CHECK, 1, "slow", "replace it").withCause("iops");
        Problem throughput = iops.withCause("throughput");
        assertThat(DiskShortages.withoutUselessAdvice(List.of(iops, topic))).containsExactly(iops);
        assertThat(DiskShortages.withoutUselessAdvice(List.of(throughput, topic)))
                .containsExactly(throughput, topic);
    }
}
