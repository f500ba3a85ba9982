// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static io.freshet.broker.authorization.GuardedRequests.TOPIC_NAME;
import static io.freshet.broker.authorization.GuardedRequests.TRANSACTION;
import static io.freshet.broker.authorization.GuardedRequests.row;
import static io.freshet.broker.authorization.GuardedRequests.topic;
import static io.freshet.broker.authorization.GuardedRequests.transaction;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

import io.freshet.broker.authorization.GuardedRequests.Row;
import io.freshet.broker.fake.ScriptedPartitions;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Of reading and writing records. */
final class GuardedRecordRequests {
    private GuardedRecordRequests() {}

    static List<Row> all() {
        return List.of(
                row(produce(null), 12, TOPIC_AUTHORIZATION_FAILED, topic(WRITE)),
                row(produce(TRANSACTION), 12, TRANSACTIONAL_ID_AUTHORIZATION_FAILED, transaction(WRITE), topic(WRITE)),
                row(
                        new FetchRequestData()
                                .setMaxBytes(1000)
                                .setTopics(List.of(new FetchRequestData.FetchTopic()
                                        .setTopic(TOPIC_NAME)
                                        .setPartitions(List.of(
                                                new FetchRequestData.FetchPartition().setPartitionMaxBytes(1000))))),
                        12,
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(READ)),
                row(
                        new ListOffsetsRequestData()
                                .setReplicaId(-1)
                                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                        .setName(TOPIC_NAME)
                                        .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition())))),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DESCRIBE)),
                row(
                        new OffsetForLeaderEpochRequestData()
                                .setTopics(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection(
                                        List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                                                        .setTopic(TOPIC_NAME)
                                                        .setPartitions(List.of(
                                                                new OffsetForLeaderEpochRequestData
                                                                        .OffsetForLeaderPartition())))
                                                .iterator())),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DESCRIBE)),
                row(
                        new DeleteRecordsRequestData()
                                .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                        .setName(TOPIC_NAME)
                                        .setPartitions(
                                                List.of(new DeleteRecordsRequestData.DeleteRecordsPartition())))),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DELETE)),
                row(
                        new DescribeProducersRequestData()
                                .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                        List.of(new DescribeProducersRequestData.TopicRequest()
                                                        .setName(TOPIC_NAME)
                                                        .setPartitionIndexes(List.of(0)))
                                                .iterator())),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(READ)));
    }

    private static ProduceRequestData produce(@Nullable String transactionalId) {
        return new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) 1)
                .setTimeoutMs(1000)
                .setTopicData(new ProduceRequestData.TopicProduceDataCollection(List.of(
                                new ProduceRequestData.TopicProduceData()
                                        .setName(TOPIC_NAME)
                                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                                .setRecords(
                                                        transactionalId == null
                                                                ? ScriptedPartitions.batch(0, 1L)
                                                                : transactional()))))
                        .iterator()));
    }

    private static MemoryRecords transactional() {
        return MemoryRecords.withTransactionalRecords(Compression.NONE, 1, (short) 0, 0, new SimpleRecord(new byte[1]));
    }
}
