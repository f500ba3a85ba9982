// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static io.freshet.broker.authorization.GuardedRequests.GROUP_ID;
import static io.freshet.broker.authorization.GuardedRequests.TOPIC_NAME;
import static io.freshet.broker.authorization.GuardedRequests.TRANSACTION;
import static io.freshet.broker.authorization.GuardedRequests.cluster;
import static io.freshet.broker.authorization.GuardedRequests.group;
import static io.freshet.broker.authorization.GuardedRequests.row;
import static io.freshet.broker.authorization.GuardedRequests.topic;
import static io.freshet.broker.authorization.GuardedRequests.transaction;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

import io.freshet.broker.authorization.GuardedRequests.Row;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;

/** Of transactions. */
final class GuardedTransactionRequests {
    private GuardedTransactionRequests() {}

    static List<Row> all() {
        return List.of(
                row(
                        new InitProducerIdRequestData().setTransactionalId(null),
                        CLUSTER_AUTHORIZATION_FAILED,
                        cluster(IDEMPOTENT_WRITE)),
                row(
                        new InitProducerIdRequestData().setTransactionalId(null),
                        CLUSTER_AUTHORIZATION_FAILED,
                        topic(WRITE)),
                row(
                        new InitProducerIdRequestData()
                                .setTransactionalId(TRANSACTION)
                                .setTransactionTimeoutMs(1000),
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(WRITE)),
                row(
                        new AddPartitionsToTxnRequestData()
                                .setV3AndBelowTransactionalId(TRANSACTION)
                                .setV3AndBelowTopics(
                                        new AddPartitionsToTxnTopicCollection(List.of(new AddPartitionsToTxnTopic()
                                                        .setName(TOPIC_NAME)
                                                        .setPartitions(List.of(0)))
                                                .iterator())),
                        3,
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(WRITE),
                        topic(WRITE)),
                row(new AddPartitionsToTxnRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(CLUSTER_ACTION)),
                row(
                        new AddOffsetsToTxnRequestData()
                                .setTransactionalId(TRANSACTION)
                                .setGroupId(GROUP_ID),
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(WRITE),
                        group(READ)),
                row(
                        new EndTxnRequestData().setTransactionalId(TRANSACTION),
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(WRITE)),
                row(
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId(TRANSACTION)
                                .setGroupId(GROUP_ID)
                                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                        .setName(TOPIC_NAME)
                                        .setPartitions(List.of(
                                                new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition())))),
                        5,
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(WRITE),
                        group(READ),
                        topic(READ)),
                row(markers(), CLUSTER_AUTHORIZATION_FAILED, cluster(CLUSTER_ACTION)),
                row(markers(), CLUSTER_AUTHORIZATION_FAILED, cluster(ALTER)),
                row(
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTION)),
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(DESCRIBE)),
                row(new ListTransactionsRequestData(), NONE));
    }

    private static WriteTxnMarkersRequestData markers() {
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                        .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                .setName("absent")
                                .setPartitionIndexes(List.of(0))))));
    }
}
