// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.junit.jupiter.api.Test;

class QuorumStatusTest {
    private static ReplicaState node(int id, long lastFetchMs) {
        return new ReplicaState().setReplicaId(id).setLastFetchTimestamp(lastFetchMs);
    }

    @Test
    void onlyNodesThatHaveJustFetchedAreRunning() {
        PartitionData log = new PartitionData()
                .setCurrentVoters(List.of(node(1, 60_000), node(2, 59_500), node(3, -1)))
                .setObservers(List.of(node(4, 59_000), node(5, 57_000)));
        DescribeQuorumResponseData response =
                new DescribeQuorumResponseData().setTopics(List.of(new TopicData().setPartitions(List.of(log))));

        assertThat(new QuorumStatus(() -> CompletableFuture.completedFuture(response))
                        .running()
                        .join())
                .containsExactlyInAnyOrder(1, 2, 4);
    }
}
