// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaWarningTest {
    @Test
    void onlyAFewTopicsWithTooManyReplicasAreListed() {
        List<Problem> problems = ReplicaWarning.listed(Stream.of("__consumer_offsets", "f", "e", "d", "c", "b", "a")
                .map(topic -> Problem.note("replicas", topic, "what", "advice"))
                .toList());
        assertThat(problems).extracting(Problem::topic).containsExactly("a", "b", "c", "d", "e", null);
        assertThat(problems.get(5).what()).contains("7 topics");
    }
}
