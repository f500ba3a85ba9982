// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An observer forwards requests about the quorum to the leader, and responds in the client's version. */
class OldQuorumClientsIT {
    private static final DescribeQuorumRequestData REQUEST = new DescribeQuorumRequestData()
            .setTopics(List.of(new TopicData()
                    .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                    .setPartitions(List.of(new PartitionData().setPartitionIndex(0)))));

    @TempDir
    Path temp;

    @Test
    void theQuorumIsDescribedInEachVersion() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(temp, 2, Map.of())) {
            String observer = brokers.bootstrap().split(",")[1];
            for (short version : ApiKeys.DESCRIBE_QUORUM.allVersions()) {
                try (DirectConnection client = new DirectConnection(observer, Duration.ofSeconds(30))) {
                    var response =
                            (DescribeQuorumResponseData) client.sendRequest(ApiKeys.DESCRIBE_QUORUM, version, REQUEST);
                    assertThat(response.topics().get(0).partitions().get(0).leaderId())
                            .as("version %d", version)
                            .isEqualTo(1);
                }
            }
        }
    }
}
