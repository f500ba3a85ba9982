// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.feature.ReplicaShortfall;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {
    private static final Set<Integer> CONTROLLERS = Set.of(1, 2, 3, 4);

    private static List<String> reported(List<Integer> voters, List<Integer> observers) {
        return ClusterChecks.voters(new QuorumStatus.Quorum(1, voters, List.of(), observers), CONTROLLERS).stream()
                .map(Problem::subject)
                .toList();
    }

    @Test
    void controllersAreReportedIfTheyWouldMakeTheQuorumSafer() {
        assertThat(reported(List.of(1, 2), List.of(3))).containsExactly("3");
        assertThat(reported(List.of(1), List.of(2, 3))).containsExactly("2", "3");
        assertThat(reported(List.of(1, 2, 3), List.of(4))).isEmpty();
    }

    @Test
    void aBrokerIsNotExpectedToVote() {
        assertThat(reported(List.of(1, 2), List.of(8, 9))).isEmpty();
    }

    @Test
    void onlyAFewTopicsWithTooManyReplicasAreListed() {
        List<Problem> problems = ClusterChecks.replicas(Stream.of("__consumer_offsets", "f", "e", "d", "c", "b", "a")
                .map(topic -> new ReplicaShortfall(topic, "what", "advice"))
                .toList());
        assertThat(problems).extracting(Problem::topic).containsExactly("a", "b", "c", "d", "e", null);
        assertThat(problems.get(5).what()).contains("7 topics");
    }
}
