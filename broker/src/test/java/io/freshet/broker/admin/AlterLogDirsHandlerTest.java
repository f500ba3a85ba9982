// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ControlFixture;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirCollection;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterReplicaLogDirsRequest;
import org.apache.kafka.common.requests.AlterReplicaLogDirsResponse;
import org.junit.jupiter.api.Test;

class AlterLogDirsHandlerTest {
    @Test
    void thereIsOneDirectoryAndWhatIsStoredThereStays() {
        try (ControlFixture broker = new ControlFixture()) {
            broker.cluster.createTopic("orders", 1);

            assertThat(move(broker, "memory:")).isEqualTo(Map.of(0, Errors.NONE, 7, Errors.REPLICA_NOT_AVAILABLE));
            assertThat(move(broker, "/other"))
                    .isEqualTo(Map.of(0, Errors.LOG_DIR_NOT_FOUND, 7, Errors.LOG_DIR_NOT_FOUND));
        }
    }

    private static Map<Integer, Errors> move(ControlFixture broker, String directory) {
        AlterReplicaLogDirTopicCollection topics = new AlterReplicaLogDirTopicCollection();
        topics.add(new AlterReplicaLogDirTopic().setName("orders").setPartitions(List.of(0, 7)));
        AlterReplicaLogDirCollection directories = new AlterReplicaLogDirCollection();
        directories.add(new AlterReplicaLogDir().setPath(directory).setTopics(topics));
        AlterReplicaLogDirsResponse response = broker.call(
                new AlterReplicaLogDirsRequest.Builder(new AlterReplicaLogDirsRequestData().setDirs(directories))
                        .build((short) 2));
        return response.data().results().get(0).partitions().stream()
                .collect(Collectors.toMap(
                        AlterReplicaLogDirPartitionResult::partitionIndex,
                        partition -> Errors.forCode(partition.errorCode())));
    }
}
