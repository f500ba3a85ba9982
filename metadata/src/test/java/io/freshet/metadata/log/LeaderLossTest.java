// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.junit.jupiter.api.Test;

class LeaderLossTest {
    private final List<EndQuorumEpochRequestData> resignations = new ArrayList<>();
    private Set<Integer> voters = Set.of(1, 2, 3);
    private final LeaderLoss loss = new LeaderLoss(3, 2_000, () -> voters, resignations::add);

    @Test
    void aLeaderThatCannotBeReconnectedResignsOnceASecond() {
        fetchThenFail(0, 400, 450, 500, 600, 700);
        assertThat(resignations).hasSize(1);
        var partition = resignations.get(0).topics().get(0).partitions().get(0);
        assertThat(partition.leaderEpoch()).isEqualTo(7);
        assertThat(partition.preferredCandidates())
                .map(voter -> voter.candidateId())
                .containsExactly(2, 3, 1);

        loss.onDisconnected(1, 1_500_000_000);
        assertThat(resignations).hasSize(2);
    }

    @Test
    void resetConnectionsAndTimeoutsAreIgnored() {
        fetchThenFail(0, 400, 440);
        fetchThenFail(900, 950);
        fetchThenFail(1_000, 3_000, 3_200);
        assertThat(resignations).isEmpty();
    }

    @Test
    void anObserverStartsNoElection() {
        voters = Set.of(1, 2);
        fetchThenFail(0, 400, 600);
        assertThat(resignations).isEmpty();
    }

    @Test
    void aLeaderIsLostUntilItRespondsOrSomeSecondsHavePassed() {
        fetchThenFail(0, 400);
        assertThat(loss.lostLeaderId(400_000_000)).isEqualTo(1);
        fetchThenFail(500);
        assertThat(loss.lostLeaderId(500_000_000)).isEqualTo(-1);
        fetchThenFail(600, 700);
        loss.onFetched(2, 8, 900_000_000);
        assertThat(loss.lostLeaderId(900_000_000)).isEqualTo(1);
        assertThat(loss.lostLeaderId(6_000_000_000L)).isEqualTo(-1);
    }

    private void fetchThenFail(long fetchedAtMs, long... failedAtMs) {
        loss.onFetched(1, 7, fetchedAtMs * 1_000_000);
        for (long atMs : failedAtMs) {
            loss.onDisconnected(1, atMs * 1_000_000);
        }
    }
}
